#include "common/text/base64.hpp"

#include <gtest/gtest.h>

namespace shoal {
namespace {

TEST(Base64, RoundTripsAndRefuses) {
    for (const char* text : {"", "f", "fo", "foo", "foob", "fooba", "foobar"})
        EXPECT_EQ(decode_base64(encode_base64(text)), text);
    EXPECT_EQ(encode_base64("foob"), "Zm9vYg==");
    EXPECT_EQ(decode_base64("Zm9v\nYg=="), "foob");
    EXPECT_EQ(decode_base64("Zm9vYg"), "foob") << "padding may be missing";
    for (const char* text : {"Z", "Zm9vY", "Zm9v*g==", "Zg=a", "Zg=", "Zg==="})
        EXPECT_FALSE(decode_base64(text)) << text;
}

TEST(Base64, AcceptsOnlyItsAlphabetInEveryPosition) {
    const std::string alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    for (int byte = 0; byte < 256; ++byte) {
        const char c = static_cast<char>(byte);
        const bool is_digit = alphabet.find(c) != std::string::npos;
        const bool is_blank = c == ' ' || c == '\t' || c == '\r' || c == '\n';
        for (std::size_t at = 0; at < 8; ++at) {
            std::string text = "Zm9vYmFy";
            text[at] = c;
            EXPECT_EQ(decode_base64(text).has_value(), is_digit || is_blank || (c == '=' && at == 7))
                << byte << " at " << at;
        }
        EXPECT_EQ(decode_base64("Zm9v" + std::string(4, c)).has_value(), is_digit || is_blank) << byte;
    }
    EXPECT_FALSE(decode_base64("="));
    EXPECT_EQ(decode_base64(" Z g = = "), "f");
}

}  // namespace
}  // namespace shoal
