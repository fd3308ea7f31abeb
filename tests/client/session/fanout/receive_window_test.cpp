#include "client/session/wire/tcp_state.hpp"

#include <gtest/gtest.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

namespace shoal::client {
namespace {

using boost::asio::ip::tcp;

/// A connection over loopback whose segments are as small as Ethernet's.
class NearSupplier : public testing::Test {
  protected:
    static constexpr int kSegment = 1460;

    void SetUp() override {
        const tcp::acceptor supplier(context_, {boost::asio::ip::address_v4::loopback(), 0});
        // A busy machine may stretch one handshake beyond what is near.
        for (int tries = 0; tries < 100 && !near(); ++tries) {
            socket_ = tcp::socket(context_, tcp::v4());
            set(TCP_MAXSEG, kSegment);
            socket_.connect(supplier.local_endpoint());
        }
    }
    bool near() {
        tcp_info info{};
        socklen_t size = sizeof info;
        return getsockopt(socket_.native_handle(), IPPROTO_TCP, TCP_INFO, &info, &size) == 0 &&
               info.tcpi_rtt < 1000;
    }
    void set(int option, int value) {
        ASSERT_EQ(setsockopt(socket_.native_handle(), IPPROTO_TCP, option, &value, sizeof value), 0);
    }

    boost::asio::io_context context_;
    tcp::socket socket_{context_};
};

TEST_F(NearSupplier, GetsASmallReceiveBufferThatTheKernelNoLongerEnlarges) {
    const auto locked = [this] {
        int locks = 0;
        socklen_t size = sizeof locks;
        EXPECT_EQ(getsockopt(socket_.native_handle(), SOL_SOCKET, SO_BUF_LOCK, &locks, &size), 0);
        return locks != 0;
    };
    ASSERT_FALSE(locked());
    // A busy machine may stretch a handshake, and then the connection counts as distant.
    for (int tries = 0; tries < 1000 && !locked(); ++tries) {
        const tcp::acceptor supplier(context_, {boost::asio::ip::address_v4::loopback(), 0});
        socket_ = tcp::socket(context_);
        socket_.connect(supplier.local_endpoint());
        limit_receive_buffer(socket_.native_handle());
    }
    EXPECT_TRUE(locked());
}

}  // namespace
}  // namespace shoal::client
