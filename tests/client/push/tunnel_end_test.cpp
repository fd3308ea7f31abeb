#include "client/push/protocol/tunnel_end.hpp"

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <array>

namespace shoal::client::push {
namespace {

TunnelEnd end_for(FileDescriptor& session) {
    std::array<int, 2> pair{};
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pair.data()), 0);
    session = FileDescriptor(pair[0]);
    return {1, FileDescriptor(pair[1])};
}

TEST(TunnelEnd, StopsTheWriterWhileNobodyReadsAndDeliversAllBeforeItCloses) {
    FileDescriptor writer;
    FileDescriptor reader;
    TunnelEnd origin = end_for(writer);
    TunnelEnd host = end_for(reader);
    const auto forward = [&] {
        while (const auto data = origin.next()) host.receive(*data);
        while (const auto data = host.next()) origin.receive(*data);
    };
    host.receive({2, "of an earlier tunnel", 0, true});
    std::string written;
    for (std::string block(10'000, 'a'); ::write(writer.get(), block.data(), block.size()) > 0; ++block[0]) {
        written += block;
        ASSERT_LT(written.size(), 8 * TunnelEnd::kWindowBytes);
        forward();
    }
    EXPECT_GT(written.size(), TunnelEnd::kWindowBytes);
    writer.close();
    std::string received;
    std::array<char, 1 << 16> buffer{};
    for (ssize_t count = 0; (count = ::read(reader.get(), buffer.data(), buffer.size())) > 0; forward())
        received.append(buffer.data(), static_cast<std::size_t>(count));
    EXPECT_TRUE(received == written);
    EXPECT_TRUE(origin.closed() && host.closed());
}

}  // namespace
}  // namespace shoal::client::push
