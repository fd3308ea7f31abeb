#include "client/policy/zones/supplier_rates.hpp"

#include <gmock/gmock.h>

#include "client/policy/zones/slow_hosts.hpp"

namespace shoal::policy {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

class TwoSuppliers : public testing::Test {
  protected:
    static constexpr std::uint32_t kMegabyte = 1 << 20;

    TwoSuppliers() {
        rates.joined(1, false);
        rates.joined(2, false);
    }

    /// In each second, the first peer needs all of it for one megabyte, and the second one needs `time` for
    /// `megabytes`.
    SupplierRates::Findings run(std::uint32_t megabytes, Duration time, int seconds = SupplierRates::kTicks) {
        SupplierRates::Findings findings;
        for (; seconds > 0; --seconds) {
            rates.requested(1, now);
            rates.requested(2, now);
            rates.answered(2, megabytes * kMegabyte, now + time);
            rates.answered(1, kMegabyte, now += 1s);
            findings =
                rates.tick(now, std::uint64_t{megabytes + 1} * kMegabyte, [this](PeerId) { return backlog; });
        }
        return findings;
    }

    SupplierRates rates;
    TimePoint now = TimePoint() + 1h;
    bool backlog = false;
};

TEST_F(TwoSuppliers, OneIsSlowIfTheOtherCouldSendFarMore) {
    EXPECT_THAT(run(1, 100ms, 2).slow, IsEmpty());
    EXPECT_THAT(run(1, 100ms, 1).slow, ElementsAre(1));
}

TEST_F(TwoSuppliers, NoneIsSlowInAFleetThatIsSlowEverywhere) {
    EXPECT_THAT(run(1, 900ms, 60).slower, IsEmpty());
}

TEST_F(TwoSuppliers, NoneIsSlowForAHostWhoseLinkIsFull) {
    EXPECT_THAT(run(9, 1s).slow, IsEmpty());
}

TEST_F(TwoSuppliers, TheHostsOwnBacklogIsNotThePeersFault) {
    backlog = true;
    EXPECT_THAT(run(1, 100ms).slow, IsEmpty());
}

TEST_F(TwoSuppliers, ARemoteOneIsNotComparedWithALocalOne) {
    rates.joined(1, true);
    EXPECT_THAT(run(1, 100ms).slow, IsEmpty());
}

TEST_F(TwoSuppliers, AnOnlySupplierIsNotJudged) {
    const auto findings = run(0, 0s);
    EXPECT_THAT(findings.slow, IsEmpty());
    EXPECT_TRUE(findings.lacks_comparison);
}

TEST(SlowHosts, AReportIsPassedOnOnceAndExpires) {
    SlowHosts hosts;
    EXPECT_TRUE(hosts.add(SlowHosts::report(7, UINT32_MAX)));
    EXPECT_FALSE(hosts.add(SlowHosts::report(7)));
    for (std::uint32_t tick = 1; tick < SlowHosts::kTicks; ++tick) hosts.tick();
    EXPECT_TRUE(hosts.contains(7));
    EXPECT_TRUE(hosts.tick());
    EXPECT_FALSE(hosts.contains(7));
}

}  // namespace
}  // namespace shoal::policy
