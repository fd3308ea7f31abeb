#include <gtest/gtest.h>

#include <algorithm>

#include "bench/fanout/simulate/scenario.hpp"
#include "common/base/error.hpp"

// The policy in a whole swarm, in simulated time: the same outcome on every machine.
namespace shoal::simulate {
namespace {

Scenario small_swarm() {
    Scenario scenario;
    scenario.hosts = 20;
    scenario.size = 16 << 20;
    scenario.piece_size = 64 << 10;
    scenario.start_spread = 0.5;
    return scenario;
}

TEST(Simulation, IsTheSameEachTime) {
    const Outcome first = run(small_swarm());
    const Outcome second = run(small_swarm());
    EXPECT_EQ(first.finished, second.finished);
    EXPECT_EQ(first.events, second.events);
}

TEST(Simulation, ARationingOriginSendsOneCopyAndTheSwarmFinishesSooner) {
    Scenario scenario = small_swarm();
    const Outcome rationed = run(scenario);
    scenario.ration = false;
    const Outcome plain = run(scenario);
    ASSERT_EQ(rationed.finished.size(), 20U);
    ASSERT_EQ(plain.finished.size(), 20U);
    EXPECT_LT(rationed.copies_until_one, 1.1);
    EXPECT_EQ(rationed.taken_back, 0U);
    EXPECT_LT(rationed.finished.back(), plain.finished.back());
    EXPECT_GT(rationed.finished.front(), scenario.one_copy_bound()) << "nothing beats the bound";
}

TEST(Simulation, LargePiecesNeedASmallWindow) {
    Scenario scenario = small_swarm();
    scenario.size = 640 << 20;
    scenario.piece_size = 5 << 20;
    const Outcome outcome = run(scenario);
    ASSERT_EQ(outcome.finished.size(), 20U);
    EXPECT_LE(outcome.largest_window, 16U);
    EXPECT_LT(outcome.copies_until_one, 1.1);
}

TEST(Simulation, EverybodyFinishesWhenTheOriginLeavesAtTheRelease) {
    Scenario scenario = small_swarm();
    scenario.hosts = 100;
    scenario.origin_leaves = true;
    scenario.give_up = 1000;
    const Outcome outcome = run(scenario);
    EXPECT_EQ(outcome.unfinished, 0U);
    EXPECT_EQ(outcome.finished.size(), 100U);
    EXPECT_LT(outcome.copies, 1.2);
}

TEST(Simulation, TheLivingFinishWhenAThirdDiesAndOthersComeLate) {
    Scenario scenario = small_swarm();
    scenario.hosts = 100;
    scenario.killed = 30;
    scenario.kill_at = 0.5 * scenario.one_copy_bound();
    scenario.late = 30;
    scenario.late_at = 0.7 * scenario.one_copy_bound();
    scenario.give_up = 1000;
    const Outcome outcome = run(scenario);
    EXPECT_EQ(outcome.unfinished, 0U);
    EXPECT_EQ(outcome.finished.size(), 40U);
    EXPECT_EQ(outcome.late_finished.size(), 30U);
}

TEST(Simulation, TwoOriginsSendLittleMoreThanOneCopyBetweenThem) {
    Scenario scenario = small_swarm();
    scenario.origins = 2;
    const Outcome outcome = run(scenario);
    EXPECT_EQ(outcome.unfinished, 0U);
    EXPECT_LT(outcome.copies_until_one, 1.2);
}

/// The most copies that enter one of two zones with four machines each, over many orders of events.
double copies_into_a_zone(std::uint32_t origins, std::uint32_t pieces) {
    Scenario scenario;
    scenario.zones = 2;
    scenario.origins = origins;
    scenario.hosts = 8 - origins;
    scenario.size = 8 << 20;
    scenario.piece_size = (8 << 20) / pieces;
    scenario.rate = 3e6;
    double most = 0;
    for (scenario.seed = 1; scenario.seed <= 20; ++scenario.seed) {
        const Outcome outcome = run(scenario);
        EXPECT_EQ(outcome.unfinished, 0U);
        most = std::max(most, std::ranges::max(outcome.entered));
    }
    return most;
}

TEST(Simulation, ContentEntersAZoneAboutOnce) {
    EXPECT_LT(copies_into_a_zone(1, 128), 1.7);
    EXPECT_LT(copies_into_a_zone(1, 1), 2.5);
}

TEST(Simulation, AZoneWithASeedImportsLittle) {
    EXPECT_LT(copies_into_a_zone(2, 128), 0.5);
}

TEST(Simulation, SlowLinksAreNotTakenForStalls) {
    // A block takes 1.3 s here, and a HAVE may come half a minute after the last of them.
    Scenario scenario = small_swarm();
    scenario.hosts = 300;
    scenario.size = 4 << 20;
    scenario.piece_size = 16 << 10;
    scenario.rate = 12'500;
    const Outcome outcome = run(scenario);
    EXPECT_EQ(outcome.unfinished, 0U);
    EXPECT_LT(outcome.copies_until_one, 1.05);
}

TEST(Simulation, NobodyLagsWhereTheNeediestAreServedFirst) {
    Scenario scenario = small_swarm();
    scenario.hosts = 200;
    scenario.connections = 20;
    // Hosts lag where they take from more neighbours than they serve.
    scenario.slots = 4;
    scenario.incoming = 6;
    const Outcome any = run(scenario);
    scenario.neediest_first = true;
    const Outcome neediest = run(scenario);
    ASSERT_EQ(any.finished.size(), 200U);
    ASSERT_EQ(neediest.finished.size(), 200U);
    EXPECT_LT(neediest.finished.back(), any.finished.back());
    EXPECT_LT(neediest.finished.back() - neediest.finished.front(),
              any.finished.back() - any.finished.front());
}

TEST(Simulation, TellsWhatTheTrackerAndTheHostsBear) {
    Scenario scenario = small_swarm();
    scenario.hosts = 200;
    scenario.connections = 20;
    scenario.start_spread = 0;
    scenario.tracker_rate = 100;
    const Outcome outcome = run(scenario);
    EXPECT_EQ(outcome.unfinished, 0U);
    EXPECT_NEAR(outcome.last_joined, 2.0, 0.02) << "200 hosts at 100 a second";
    EXPECT_GE(outcome.announces, 400U) << "a first announce and a last";
    EXPECT_NEAR(outcome.connections, 20, 3);
    EXPECT_NEAR(static_cast<double>(outcome.haves) / 200, 256 * outcome.connections, 256);
}

TEST(Simulation, EachHostHasALimitOfPiecesAtOnceWhereItIsAsked) {
    Scenario scenario = small_swarm();
    scenario.incoming = 2;
    const Outcome outcome = run(scenario);
    EXPECT_EQ(outcome.finished.size(), 20U);
}

TEST(Simulation, ANetworkThreadLimitsAHostAndMoreThreadsLiftTheLimit) {
    Scenario scenario = small_swarm();
    scenario.size = 5'000'000'000;
    scenario.piece_size = 5 << 20;
    scenario.rate = 5e9;
    scenario.start_spread = 0;
    scenario.receive_cost = 1;
    scenario.send_cost = 0.5;
    const double thread_seconds = 5 * (1 + 0.5 * 19 / 20);
    const Outcome one = run(scenario);
    ASSERT_EQ(one.finished.size(), 20U);
    EXPECT_GT(one.finished.front(), thread_seconds);
    EXPECT_LT(one.finished.back(), 1.2 * thread_seconds);

    scenario.network_threads = 4;
    const Outcome four = run(scenario);
    ASSERT_EQ(four.finished.size(), 20U);
    EXPECT_GT(four.finished.back(), thread_seconds / 4);
    EXPECT_LT(four.finished.back(), 1.3 * thread_seconds / 4);
    EXPECT_EQ(four.announces, one.announces);

    scenario.network_threads = 32;
    EXPECT_GT(run(scenario).finished.back(), scenario.one_copy_bound()) << "the threads share one link";
}

TEST(Simulation, UsesNoMoreThreadsThanThereArePieces) {
    Scenario scenario = small_swarm();
    scenario.size = 100;
    const Outcome one = run(scenario);
    scenario.network_threads = 8;
    EXPECT_EQ(run(scenario).finished, one.finished);
}

TEST(Simulation, RefusesWhatCannotBeSimulated) {
    Scenario scenario = small_swarm();
    EXPECT_NO_THROW(check(scenario));
    scenario.rate = 0;
    EXPECT_THROW(check(scenario), Error);
    scenario = small_swarm();
    scenario.killed = 21;
    EXPECT_THROW(check(scenario), Error);
}

TEST(Simulation, AThousandHostsFinish) {
    Scenario scenario = small_swarm();
    scenario.hosts = 1000;
    scenario.give_up = 1000;
    const Outcome outcome = run(scenario);
    EXPECT_EQ(outcome.finished.size(), 1000U);
    EXPECT_LT(outcome.copies_until_one, 1.1);
}

}  // namespace
}  // namespace shoal::simulate
