#include "client/channels/tracker_api/rollout_waves.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "common/base/error.hpp"

namespace shoal::client {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

std::string refusal(const std::string& waves) {
    try {
        parse_waves(waves);
    } catch (const Error& failure) {
        EXPECT_EQ(failure.code(), ExitCode::kUsage);
        return failure.what();
    }
    return "it was taken";
}

TEST(Waves, EachHoldsThoseBeforeItAndTheLastIsEverybody) {
    const auto waves = parse_waves("label=canary,2.5%,label=lab,10%");
    ASSERT_EQ(waves.size(), 5u);
    EXPECT_THAT(waves[0].labels, ElementsAre("canary"));
    EXPECT_EQ(waves[0].share, 0);
    EXPECT_EQ(waves[1].share, 250);
    EXPECT_THAT(waves[2].labels, ElementsAre("canary", "lab"));
    EXPECT_EQ(waves[3].share, 1000);
    EXPECT_EQ(waves[4].share, channel::kBuckets);
    EXPECT_EQ(parse_waves("100%").size(), 1u);
}

TEST(Waves, RefusesWhatIsNone) {
    for (const char* const bad : {"", "10", "101%", "-1%", "x%", "10%,", "nan%", "label="}) refusal(bad);
    EXPECT_THAT(refusal("10%,5%"), HasSubstr("is not more than the wave before it"));
    EXPECT_THAT(refusal("canary"), HasSubstr("label=canary,10%,100%"));
}

TEST(Waves, CountsWhatItsHostsSayOfItsRelease) {
    std::vector<HostStatus> hosts(6);
    const char* const states[] = {"healthy", "healthy", "failed", "fetching", "healthy", "healthy"};
    for (std::size_t i = 0; i < hosts.size(); ++i)
        hosts[i] = {std::to_string(i), "node" + std::to_string(i), {"a"}, states[i], "", 7, 20, 1000};
    hosts[1].sequence = 19;  // has not heard of this wave
    hosts[4].seen_at = 10;   // has long been silent, but has the label
    hosts[4].state = "silent";
    hosts[5].labels = {"b"};  // is in none of the waves yet
    const WaveProgress progress = progress_of(hosts, {0, {"a"}, {}}, "c", {7}, 20, 100);
    EXPECT_EQ(progress.hosts, 5u);
    EXPECT_EQ(progress.healthy.size(), 1u);
    ASSERT_EQ(progress.failed.size(), 1u);
    EXPECT_EQ(progress.failed.front().name, "node2");
    ASSERT_EQ(progress.missing.size(), 3u);
    EXPECT_EQ(progress.missing.front().name, "node1");
}

TEST(Waves, AHostThatHasLongBeenSilentCountsOnlyIfItHasTheLabelOrUsesTheRelease) {
    const channel::Wave all{channel::kBuckets, {"canary"}, {}};
    const HostStatus alive{"1", "alive", {"canary"}, "healthy", "", 7, 20, 1000};
    HostStatus dead{"2", "dead", {}, "silent", "", 7, 20, 10, 6};
    const auto missing = [&] { return progress_of({alive, dead}, all, "c", {7}, 20, 100).missing.size(); };
    EXPECT_EQ(missing(), 0U);
    dead.current = 7;
    EXPECT_EQ(missing(), 1U);
    EXPECT_EQ(progress_of({dead}, {channel::kBuckets, {}, {}}, "c", {7}, 21, 100, true).skipped.size(), 1U)
        << "it died before the release that is rolled back";
    dead.current = 6;
    dead.labels = {"canary"};
    EXPECT_EQ(missing(), 1U);
}

TEST(Waves, ALabelThatNoHostHasIsMissing) {
    const WaveProgress progress = progress_of({}, {0, {"canary"}, {}}, "c", {7}, 20, 100);
    ASSERT_EQ(progress.missing.size(), 1U);
    EXPECT_EQ(progress.missing.front().name, "label canary");
}

TEST(Waves, BeforeTheFirstOneAllHostsAreToFetch) {
    std::vector<HostStatus> hosts(4);
    const char* const states[] = {"fetched", "fetching", "healthy", "fetched"};
    for (std::size_t i = 0; i < hosts.size(); ++i)
        hosts[i] = {std::to_string(i), "node" + std::to_string(i), {}, states[i], "", 7, 20, 1000};
    hosts[3].newest = 6;
    const WaveProgress progress = progress_of(hosts, {}, "c", {7}, 20, 100);
    EXPECT_EQ(progress.hosts, 4u);
    EXPECT_EQ(progress.healthy.size(), 2u);
    EXPECT_EQ(progress.missing.size(), 2u);
}

TEST(Waves, AHostCountsOnlyForTheReleaseWithItsDigest) {
    HostStatus host{"1", "a", {}, "healthy", "", 7, 20, 1000};
    const auto healthy = [&] {
        return progress_of({host}, {channel::kBuckets, {}, {}}, "c", {7, {1}}, 20, 100).healthy.size();
    };
    EXPECT_EQ(healthy(), 1U) << "a report need not have a digest";
    host.digest = channel::Sha256{2};
    EXPECT_EQ(healthy(), 0U);
    host.digest = channel::Sha256{1};
    EXPECT_EQ(healthy(), 1U);
}

TEST(Waves, AHostWithoutSpaceHasNotFetchedAStagedRelease) {
    HostStatus host{"1", "a", {}, "failed", "", 7, 20, 1000};
    host.digest = channel::Sha256{};
    EXPECT_EQ(progress_of({host}, {}, "c", {7}, 20, 100).failed.size(), 1U);
}

TEST(Waves, AShareIsWidenedToExactlyOneHostThatReports) {
    std::vector<HostStatus> hosts;
    for (const char* const id : {"a", "b", "c", "d"})
        hosts.push_back({id, id, {}, "healthy", "", 7, 20, 1000});
    std::ranges::sort(hosts, {}, [](const HostStatus& host) { return channel::bucket_of("c", host.id); });
    hosts.front().state = "silent";
    hosts[1].labels = {"canary"};
    const auto shares = [&](const std::string& waves) {
        std::vector<std::int64_t> all;
        for (const channel::Wave& wave : widen_to_hosts(parse_waves(waves), hosts, "c"))
            all.push_back(wave.share);
        return all;
    };
    const auto up_to = [&](std::size_t host) { return channel::bucket_of("c", hosts[host].id) + 1; };
    EXPECT_THAT(shares("0.01%,label=canary"), ElementsAre(up_to(1), up_to(1), channel::kBuckets));
    EXPECT_THAT(shares("label=canary,0.01%"), ElementsAre(0, up_to(2), channel::kBuckets));
    EXPECT_THAT(shares("99.99%"), ElementsAre(9999, channel::kBuckets));
}

TEST(Waves, ASoakNeedsAHealthCheckFromAfterItsEnd) {
    HostStatus host{"1", "a", {}, "healthy", "", 7, 20, 1000, 7};
    for (const auto& [checked_at, missing] : {std::pair(0, 0U), std::pair(989, 1U), std::pair(990, 0U)}) {
        host.checked_at = checked_at;
        WaveProgress progress{1, {host}, {}, {}, {}};
        require_reports_since(progress, 990);
        EXPECT_EQ(progress.missing.size(), missing) << checked_at;
    }
}

TEST(Waves, ALimitIsAShareOrANumber) {
    EXPECT_FALSE(FailureLimit("1%").exceeded(1, 100));
    EXPECT_TRUE(FailureLimit("1%").exceeded(1, 99));
    EXPECT_TRUE(FailureLimit("0").exceeded(1, 100));
    EXPECT_FALSE(FailureLimit("3").exceeded(3, 3));
    EXPECT_THROW(FailureLimit("some"), Error);
}

TEST(Waves, ReadsTheTrackersHosts) {
    const auto hosts =
        read_hosts(R"({"now":105,"hosts":[{"host":"1","name":"n","labels":["a"],"state":"failed","why":"x",)"
                   R"("current":1,"newest":2,"sequence":3,"since":4,"seen_at":95}]})",
                   1000);
    ASSERT_EQ(hosts.size(), 1u);
    EXPECT_EQ(hosts.front().why, "x");
    EXPECT_EQ(hosts.front().newest, 2);
    EXPECT_EQ(hosts.front().seen_at, 990) << "ten seconds ago, whatever the tracker's clock shows";
}

TEST(Waves, RefusesWhatIsNoListOfHosts) {
    for (const char* const answer : {"{}", "[]", "<html>", R"({"hosts":["a"]})", R"({"hosts":[{"host":1}]})",
                                     R"({"now":"today","hosts":[]})", R"({"hosts":[{"labels":{}}]})"})
        EXPECT_THROW(read_hosts(answer, 1000), Error) << answer;
}

TEST(MaxUnavailable, MostOfTheFleetIsSkippedOnlyIfThatIsAllowed) {
    const auto skipped = [](std::size_t healthy, const char* limit) {
        WaveProgress progress{healthy, std::vector<HostStatus>(healthy), {}, {}, std::vector<HostStatus>(3)};
        apply_max_unavailable(progress, {}, FailureLimit(limit));
        EXPECT_EQ(progress.missing.size() + progress.skipped.size(), 3U);
        return progress.skipped.size();
    };
    EXPECT_EQ(skipped(3, "0"), 3U);
    EXPECT_EQ(skipped(1, "2"), 0U);
    EXPECT_EQ(skipped(1, "75%"), 3U);
}

}  // namespace
}  // namespace shoal::client
