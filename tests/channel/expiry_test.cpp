#include "channel/expiry.hpp"

#include <gtest/gtest.h>

namespace shoal::channel {
namespace {

/// The arguments are the days that are left. A head is valid for six.
std::string notice_text(int root, std::optional<int> head) {
    constexpr std::int64_t kDaySeconds = 86'400;
    constexpr std::int64_t kToday = 1000 * kDaySeconds;
    const auto notice = expiry_notice(kToday + root * kDaySeconds, head ? kToday + *head * kDaySeconds : 0,
                                      6 * kDaySeconds, kToday);
    return !notice ? "none" : notice->text + (notice->expired ? "!" : "");
}

TEST(Expiry, WarnsInTheLastThirdOfAHeadAndTheLastMonthOfARoot) {
    EXPECT_EQ(notice_text(31, 3), "none");
    EXPECT_EQ(notice_text(31, std::nullopt), "none");
    EXPECT_EQ(notice_text(31, 2), "the head expires in 2d00h");
    EXPECT_EQ(notice_text(30, 3), "the root expires in 30d00h");
}

TEST(Expiry, NamesWhatStopsHostsFirst) {
    EXPECT_EQ(notice_text(10, -1), "the head expired 1d00h ago, so new hosts get no release!");
    EXPECT_EQ(notice_text(1, 2), "the root expires in 1d00h");
    EXPECT_EQ(notice_text(-1, -2), "the root expired 1d00h ago, so hosts accept no release!");
}

}  // namespace
}  // namespace shoal::channel
