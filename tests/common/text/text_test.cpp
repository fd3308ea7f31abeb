#include "common/text/text.hpp"

#include <gtest/gtest.h>

#include <cstdint>

#include "common/text/percent_encoding.hpp"

namespace shoal {
namespace {

TEST(Text, KnowsTheCaseOfAsciiAlone) {
    EXPECT_EQ(lower_case("Model-\xc3\x84.BIN"), "model-\xc3\x84.bin");
    EXPECT_TRUE(equal_ignoring_case("Content-Length", "content-length"));
    EXPECT_FALSE(equal_ignoring_case("content", "content-length"));
    EXPECT_FALSE(equal_ignoring_case("@", "`"));  // 32 apart, and no letters
}

TEST(Text, TakesAwayWhatIsAroundAWord) {
    EXPECT_EQ(trimmed(" \t a b\r\n"), "a b");
    EXPECT_EQ(trimmed(" \n"), "");
}

TEST(Text, ReadsWholeNumbersOnly) {
    EXPECT_EQ(parse_number<int>("-17"), -17);
    EXPECT_EQ(parse_number<unsigned>("fF", 16), 255u);
    for (const char* bad : {"", " 1", "1 ", "+1", "1.5", "0x1", "300"})
        EXPECT_FALSE(parse_number<std::uint8_t>(bad)) << bad;
}

TEST(PercentEncoding, ComesBackAsItWas) {
    const std::string text = "a b/ä%~\n";
    EXPECT_EQ(percent_encoded(text), "a%20b%2F%C3%A4%25~%0A");
    EXPECT_EQ(percent_encoded(text, "/"), "a%20b/%C3%A4%25~%0A");
    EXPECT_EQ(percent_decoded(percent_encoded(text)), text);
    EXPECT_EQ(percent_decoded("a+b"), "a+b");
    for (const char* bad : {"%", "%4", "%4g", "%2%20", "100% sure"})
        EXPECT_FALSE(percent_decoded(bad)) << bad;
}

}  // namespace
}  // namespace shoal
