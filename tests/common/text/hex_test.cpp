#include "common/text/hex.hpp"

#include <gtest/gtest.h>

namespace shoal {
namespace {

TEST(Hex, ReadsWhatItWroteInEitherLetterCase) {
    EXPECT_EQ(hex("\x01\xab\xff"), "01abff");
    const std::array<std::uint8_t, 3> bytes{0x01, 0xab, 0xff};
    EXPECT_EQ(from_hex<3>("01abff"), bytes);
    EXPECT_EQ(from_hex<3>("01ABFF"), bytes);
}

TEST(Hex, RefusesWhatIsNotAsLongOrNoDigit) {
    for (const char* const text : {"", "01abf", "01abff00", "01abfg", "0x01ab", "+1abff", " 1abff"})
        EXPECT_FALSE(from_hex<3>(text)) << text;
}

}  // namespace
}  // namespace shoal
