#include "client/portable/relay.hpp"

#include <gmock/gmock.h>

#include "client/portable/gzip.hpp"
#include "client/push/protocol/protocol.hpp"
#include "client/push/protocol/sealed_message.hpp"

namespace shoal::client::push {
namespace {

TEST(FrameReader, SeparatesFramesFromTextWhereverTheStreamIsCut) {
    const std::string binary("\1\n\0\xff", 4);
    const std::string stream = "one\n" + encode_frame({Frame::Kind::kData, 1ULL << 40, binary}) + "two\n";
    for (std::size_t cut = 0; cut < stream.size(); ++cut) {
        FrameReader reader;
        std::string seen;
        for (const std::string& part : {stream.substr(0, cut), stream.substr(cut)})
            for (const Frame& frame : reader.add(part))
                seen += (frame.kind == Frame::Kind::kData ? std::to_string(frame.number) : "") + frame.bytes;
        EXPECT_EQ(seen, "one\n1099511627776" + binary + "two\n");
    }
}

TEST(SealedMessage, IsCompressedAndNeedsItsKeyAndDigest) {
    const std::string message(100'000, 'a');
    const SealedMessage sealed = seal_message(message);
    EXPECT_LT(sealed.bytes.size(), message.size() / 10);
    EXPECT_THAT(sealed.bytes, testing::Not(testing::HasSubstr(gzip_bytes(message).substr(10, 16))));
    EXPECT_NE(sealed.bytes, seal_message(message).bytes);
    EXPECT_EQ(unseal_message(sealed.bytes, sealed.end), message);
    EXPECT_FALSE(unseal_message(sealed.bytes.substr(1), sealed.end));
    for (const std::size_t at : {std::size_t{0}, sealed.end.bytes.size() - 1}) {
        Frame end = sealed.end;
        end.bytes[at] ^= 1;
        EXPECT_FALSE(unseal_message(sealed.bytes, end));
    }
}

TEST(SealedMessage, SurvivesAnySizeAroundThePartsThatAreCompressedSeparately) {
    constexpr std::size_t kPart = 1 << 20;
    for (const std::size_t size : {std::size_t{1}, kPart - 1, kPart, kPart + 1, 3 * kPart}) {
        std::string message;
        for (std::size_t number = 0; message.size() < size; ++number) message += std::to_string(number);
        message.resize(size);
        const SealedMessage sealed = seal_message(message);
        EXPECT_TRUE(unseal_message(sealed.bytes, sealed.end) == message) << size;
    }
}

TEST(Relay, ForwardsAnIncompletePayloadOnlyForItsToken) {
    std::string line;
    const auto report = [&](const std::string& sent) { line = sent; };
    Relay source(report);
    Relay member(report);
    Relay stranger(report);
    source.handle({Frame::Kind::kListen});
    const Frame address{Frame::Kind::kSource, std::get<RelayReady>(decode_reply(line).value()).port,
                        "127.0.0.1"};
    for (Relay* relay : {&source, &member, &stranger})
        relay->handle(
            {Frame::Kind::kBegin, 6, std::string(Relay::kTokenBytes, relay == &stranger ? 's' : 'm')});
    source.handle({Frame::Kind::kData, 0, "abcd"});
    member.handle({Frame::Kind::kData, 0, "a"});
    stranger.handle(address);
    member.handle(address);
    for (const auto deadline = Clock::now() + std::chrono::minutes(1);
         member.received().size() < 4 && Clock::now() < deadline;)
        for (Relay* relay : {&stranger, &member, &source}) relay->step();
    EXPECT_EQ(stranger.received(), "");
    member.handle({Frame::Kind::kData, 2, "cdef"});
    member.step();
    EXPECT_EQ(member.received(), "abcdef");
    EXPECT_EQ(std::get<RelayProgress>(decode_reply(line).value()).bytes, 6U);
}

}  // namespace
}  // namespace shoal::client::push
