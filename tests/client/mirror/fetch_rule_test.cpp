#include <gmock/gmock.h>

#include "client/mirror/cache/fetch_rule.hpp"

namespace shoal::mirror {
namespace {

using namespace std::chrono_literals;

bool asks(const FetchFacts& facts) {
    return FetchRule().decide(facts).ask_for_lease;
}

bool fetches(const FetchFacts& facts) {
    return FetchRule().decide(facts).fetch;
}

TEST(FetchRule, OnlyASlowPeerWithABacklogHoldsAHostBack) {
    EXPECT_FALSE(FetchRule::is_held_back({.idle = 20s}));
    EXPECT_FALSE(FetchRule::is_held_back({.only_at_slow_peers = 2}));
    EXPECT_TRUE(FetchRule::is_held_back({.only_at_slow_peers = 30}));
    EXPECT_TRUE(FetchRule::is_held_back({.idle = 3s, .only_at_slow_peers = 1}));
}

TEST(FetchRule, WithoutASeedAHostAsksAtOnce) {
    EXPECT_FALSE(asks({}));
    EXPECT_TRUE(asks({.announced = true, .has_peers = true}));
    EXPECT_FALSE(fetches({.announced = true}));
    EXPECT_FALSE(asks({.announced = true, .lease = LeaseAnswer::kDenied}));
    EXPECT_FALSE(asks({.idle = 2s, .announced = true, .listed_seed = true}));
    EXPECT_TRUE(asks({.idle = 6s, .announced = true, .listed_seed = true}));
    EXPECT_FALSE(asks({.idle = 6s, .announced = true, .has_peers = true, .peer_has_next = true}));
}

TEST(FetchRule, AVanishedSeedIsAwaitedOnce) {
    EXPECT_TRUE(FetchRule().decide({.idle = 3s, .announced = true, .listed_seed = true}).seed_is_absent);
    EXPECT_FALSE(FetchRule()
                     .decide({.idle = 3s, .announced = true, .listed_seed = true, .has_seed = true})
                     .seed_is_absent);
    const auto later = FetchRule().decide({.announced = true, .listed_seed = true, .seeds_absent = true});
    EXPECT_TRUE(later.ask_for_lease);
    EXPECT_FALSE(later.seed_is_absent);
}

TEST(FetchRule, AHolderRenewsOnlyWhileItReceivesAndYieldsToASeed) {
    EXPECT_TRUE(fetches({.lease = LeaseAnswer::kGranted}));
    EXPECT_TRUE(asks({.lease = LeaseAnswer::kGranted}));
    EXPECT_FALSE(asks({.idle = 11s, .lease = LeaseAnswer::kGranted}));
    EXPECT_FALSE(fetches({.has_seed = true, .lease = LeaseAnswer::kGranted}));
}

TEST(FetchRule, ASlowHolderIsAwaitedButAnUnreachableOneIsNot) {
    EXPECT_FALSE(fetches({.idle = 60s, .has_peers = true, .lease = LeaseAnswer::kDenied}));
    FetchRule rule;
    EXPECT_TRUE(rule.decide({.idle = 15s, .lease = LeaseAnswer::kDenied}).fetch);
    EXPECT_TRUE(rule.decide({.lease = LeaseAnswer::kDenied}).fetch);
}

TEST(FetchRule, NeitherASilentSeedNorADeadTrackerBlocksAPull) {
    EXPECT_TRUE(fetches({.idle = 30s, .has_peers = true, .has_seed = true}));
    EXPECT_TRUE(fetches({.lease = LeaseAnswer::kUnreachable}));
    EXPECT_FALSE(fetches({.idle = 2s, .has_peers = true, .lease = LeaseAnswer::kUnreachable}));
}

}  // namespace
}  // namespace shoal::mirror
