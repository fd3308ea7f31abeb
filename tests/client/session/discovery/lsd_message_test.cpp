#include "client/session/discovery/lsd_message.hpp"

#include <gtest/gtest.h>

namespace shoal::client {
namespace {

std::string lsd_packet(const std::string& headers) {
    return "BT-SEARCH * HTTP/1.1\r\n" + headers + "\r\n\r\n";
}

std::string lsd_hash_line() {
    return "Infohash: ab" + std::string(38, '0') + "\r\n";
}

TEST(LsdMessage, IsEncodedAsTheStandardShows) {
    const LsdMessage message{6881, {{0xab}}, "1f"};
    const std::string rest = ":6771\r\nPort: 6881\r\n" + lsd_hash_line() + "cookie: 1f\r\n";
    EXPECT_EQ(encode_lsd(message, false), lsd_packet("Host: 239.192.152.143" + rest));
    EXPECT_EQ(encode_lsd(message, true), lsd_packet("Host: [ff15::efc0:988f]" + rest));
}

TEST(LsdMessage, MayHaveSeveralHashesInAnyLetterCaseAndNoCookie) {
    const std::string second = "INFOHASH:CD" + std::string(38, '0') + "\n";
    EXPECT_EQ(parse_lsd(lsd_packet("port: 1\r\n" + lsd_hash_line() + "Infohash: 12\r\n" + second)),
              (LsdMessage{1, {{0xab}, {0xcd}}, ""}));
}

TEST(LsdMessage, NeedsItsMethodAPortAndAHash) {
    for (const char* const port : {"", "Port: 0\r\n", "Port: 65536\r\n", "Port: -1\r\n"})
        EXPECT_FALSE(parse_lsd(lsd_packet(port + lsd_hash_line()))) << port;
    EXPECT_FALSE(parse_lsd(lsd_packet("Port: 1\r\n") + lsd_hash_line()));
    EXPECT_FALSE(parse_lsd("GET * HTTP/1.1\r\nPort: 1\r\n" + lsd_hash_line()));
}

TEST(LsdMessage, IsBounded) {
    std::string packet = lsd_packet("Port: 1\r\n" + lsd_hash_line());
    packet.resize(LsdMessage::kMaxBytes);
    EXPECT_TRUE(parse_lsd(packet));
    EXPECT_FALSE(parse_lsd(packet + " "));
}

}  // namespace
}  // namespace shoal::client
