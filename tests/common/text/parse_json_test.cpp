#include "common/text/parse_json.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <nlohmann/json.hpp>

namespace shoal {
namespace {

TEST(ParseJson, TakesNoNumberThatNoIntegerIsNearTo) {
    const auto read = parse_json(R"({"hosts": [{"seen_at": 1e20, "newest": 7}, -3e9, 2.5]})");
    EXPECT_TRUE(read["hosts"][0]["seen_at"].is_null());
    EXPECT_EQ(read["hosts"][0].value("newest", 0), 7);
    EXPECT_TRUE(read["hosts"][1].is_null());
    EXPECT_DOUBLE_EQ(read["hosts"][2].get<double>(), 2.5);
}

TEST(ParseJson, LeavesNoFractionWhoseConversionToAnUnsignedTypeIsUndefined) {
    const auto read = parse_json("[-92.2, -1.0, -0.5]");
    EXPECT_TRUE(read[0].is_number_integer());
    EXPECT_EQ(read[0].get<int>(), -92);
    EXPECT_TRUE(read[1].is_number_integer());
    EXPECT_DOUBLE_EQ(read[1].get<double>(), -1);  // Transmission's ratio when it has none
    EXPECT_DOUBLE_EQ(read[2].get<double>(), -0.5);
}

TEST(ParseJson, KeepsWholeNumbersOfAnySize) {
    EXPECT_EQ(parse_json("[9007199254740993]")[0].get<std::int64_t>(), 9'007'199'254'740'993);
}

TEST(ParseJson, LimitsNesting) {
    EXPECT_TRUE(parse_json(std::string(kMaxJsonDepth, '[') + std::string(kMaxJsonDepth, ']')).is_array());
    EXPECT_THROW(parse_json(std::string(kMaxJsonDepth + 1, '[') + std::string(kMaxJsonDepth + 1, ']')),
                 nlohmann::json::exception);
}

TEST(ParseJson, MeasuresOnlyWhatIsOutsideOfStrings) {
    const JsonSize size = measure_json(R"({"a\"[[,": ["\\", 2, {"b": ",{"}], "c": [3]})");
    EXPECT_EQ(size.depth, 3U);
    EXPECT_EQ(size.values, 7U);
}

TEST(ParseJson, ThrowsAtWhatIsNone) {
    EXPECT_THROW(parse_json("{"), nlohmann::json::exception);
}

}  // namespace
}  // namespace shoal
