#include "tracker/store/lease_table.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace shoal::tracker {
namespace {

LeaseKey lease_key(std::size_t number) {
    return LeaseKey::from_hex(fmt::format("{:040x}", number)).value();
}

Leases::Time lease_second(int second) {
    return Leases::Time(std::chrono::seconds(second));
}

TEST(LeaseTable, ExpiresFiveSecondsAfterTheLastRenewal) {
    LeaseTable table;
    EXPECT_TRUE(table.acquire(lease_key(1), "a", lease_second(0)));
    EXPECT_TRUE(table.acquire(lease_key(2), "b", lease_second(0)));
    EXPECT_TRUE(table.acquire(lease_key(1), "a", lease_second(4)));
    EXPECT_FALSE(table.acquire(lease_key(1), "b", lease_second(8)));
    EXPECT_TRUE(table.acquire(lease_key(1), "b", lease_second(9)));
    EXPECT_FALSE(table.acquire(lease_key(1), "a", lease_second(9)));
}

TEST(LeaseTable, OnlyTheHolderReleases) {
    LeaseTable table;
    table.assign(lease_key(1), "a", lease_second(0));
    table.release(lease_key(1), "b");
    EXPECT_EQ(table.holder_of(lease_key(1), lease_second(0)), "a");
    table.release(lease_key(1), "a");
    EXPECT_TRUE(table.acquire(lease_key(1), "b", lease_second(0)));
}

TEST(LeaseTable, AFullTableKeepsItsLeasesAndGrantsAllOthers) {
    LeaseTable table;
    for (std::size_t i = 1; i <= LeaseTable::kCapacity; ++i) table.assign(lease_key(i), "a", lease_second(0));
    EXPECT_TRUE(table.acquire(lease_key(0), "a", lease_second(1)));
    EXPECT_TRUE(table.acquire(lease_key(0), "b", lease_second(1)));
    EXPECT_TRUE(table.acquire(lease_key(1), "a", lease_second(1)));
    EXPECT_FALSE(table.acquire(lease_key(1), "b", lease_second(5)));
    EXPECT_FALSE(table.is_full(lease_second(5)));
}

}  // namespace
}  // namespace shoal::tracker
