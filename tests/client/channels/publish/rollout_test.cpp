#include "client/channels/publish/rollout.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <ctime>
#include <map>

namespace shoal::client {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

channel::ReleaseName release_name(std::uint8_t number) {
    return {number, {number}};
}

/// Release 1 is in use and release 2 is staged. Hosts report on each head at once.
class RolloutTest : public testing::Test, public ChannelControl {
  protected:
    RolloutTest() {
        root_.name = "cam";
        head_.release = 2;
        head_.expires = INT64_MAX;
        head_.digest = release_name(2).digest;
        head_.wave = channel::Wave{0, {}, release_name(1)};
        options_.release = 2;
        options_.waves = "label=canary,100%";
    }

    ExitCode roll() {
        try {
            const auto note = [this](const RolloutEvent& event) { events_.push_back(event.name); };
            const auto ignore = [](const std::string&) {};
            roll_out(*this, options_,
                     {note, ignore, ignore, [this](auto time) { return stop_.wait_for(time); }}, stop_);
            return ExitCode::kDone;
        } catch (const Error& error) {
            message_ = error.what();
            return error.code();
        }
    }

    [[nodiscard]] const channel::Root& root() const override { return root_; }
    [[nodiscard]] std::optional<CurrentHead> current() const override {
        return CurrentHead{{{head_}, std::nullopt}};
    }
    [[nodiscard]] ChannelTrackers::History history() const override {
        return {head_.sequence, release_name(2), {release_name(1), release_name(2)}, {}, false, change_};
    }
    [[nodiscard]] std::int64_t current_sequence() const override { return head_.sequence + foreign_heads_; }
    [[nodiscard]] std::optional<channel::InfoHash> torrent_of(const channel::ReleaseName&) const override {
        return {};
    }
    [[nodiscard]] std::vector<HostStatus> hosts() const override {
        std::vector<HostStatus> all;
        for (const std::string name : {"canary", "other"}) {
            const std::string state =
                head_.release == 2 && states_.contains(name) ? states_.at(name) : "healthy";
            all.push_back({name,
                           name,
                           {name},
                           state,
                           "",
                           head_.release,
                           head_.sequence,
                           std::time(nullptr) - report_age_,
                           head_.release == 2 && !head_.staged() ? 2 : 1,
                           digest_.value_or(head_.digest)});
        }
        return all;
    }
    [[nodiscard]] std::optional<channel::RolloutRecord> conclude(const channel::RolloutJob&) const override {
        return {};
    }
    void record(const channel::Change& change) const override { change_ = change; }
    void send_head(const channel::Change& change, const std::optional<channel::Wave>& wave,
                   const std::optional<channel::InfoHash>&) const override {
        const channel::ReleaseName release = change.assigned();
        const bool urgent = change.state == channel::Change::State::kUndone;
        if (urgent && return_fails_) throw Error(ExitCode::kFailed, "the tracker", "its disk is full");
        change_ = change;
        head_ = {"cam", change.sequence + renewals_, release.number, release.digest, head_.expires, wave};
        const char* const hosts = !head_.staged() ? "all" : wave->labels.empty() ? "none" : "canary";
        sent_.push_back(std::to_string(release.number) + " to " + hosts + (urgent ? ", urgent" : ""));
    }

    channel::Root root_;
    mutable channel::Head head_;
    mutable std::optional<channel::Change> change_;
    mutable std::vector<std::string> sent_;
    std::map<std::string, std::string> states_;  ///< on release 2, of the hosts that are not healthy
    std::optional<channel::Sha256> digest_;      ///< that the hosts report instead of the head's
    std::int64_t foreign_heads_ = 0;
    std::int64_t renewals_ = 0;  ///< that follow each head
    std::int64_t report_age_ = 0;
    bool return_fails_ = false;
    std::string message_;
    RolloutOptions options_;
    std::vector<std::string> events_;
    StopSignal stop_;
};

/// Three hosts, of which the one in the smallest share leaves during the rollout.
class LeavingHostsTest : public RolloutTest {
  protected:
    LeavingHostsTest() {
        std::ranges::sort(ids_, {}, [](const std::string& id) { return channel::bucket_of("cam", id); });
        options_.waves = "0.01%,0.02%,100%";
        options_.deadline = std::chrono::seconds(20);
        report_age_ = -60;  // the reports that arrive a minute later
    }

    [[nodiscard]] std::int64_t share_with(std::size_t host) const {
        return channel::bucket_of("cam", ids_.at(host)) + 1;
    }
    [[nodiscard]] std::vector<HostStatus> hosts() const override {
        if (!shares_.empty() && first_stays_for_-- <= 0) left_ = 1;
        std::vector<HostStatus> all;
        for (std::size_t i = left_; i < ids_.size(); ++i) {
            HostStatus& host = all.emplace_back(RolloutTest::hosts().back());
            host.id = host.name = ids_[i];
        }
        return all;
    }
    void send_head(const channel::Change& change, const std::optional<channel::Wave>& wave,
                   const std::optional<channel::InfoHash>& torrent) const override {
        RolloutTest::send_head(change, wave, torrent);
        shares_.push_back(wave ? wave->share : channel::kBuckets);
    }

    std::vector<std::string> ids_{"a", "b", "c"};
    mutable std::vector<std::int64_t> shares_;  ///< of the heads
    mutable int first_stays_for_ = 0;           ///< polls
    mutable std::size_t left_ = 0;
};

TEST_F(LeavingHostsTest, TheNextHostReplacesTheOnlyOneOfAWaveAndNoLaterWaveSendsItBack) {
    EXPECT_EQ(roll(), ExitCode::kDone);
    EXPECT_THAT(shares_, ElementsAre(share_with(0), share_with(1), share_with(1), channel::kBuckets));
}

TEST_F(LeavingHostsTest, AHostThatLeavesDuringTheSoakIsReplacedToo) {
    first_stays_for_ = 1;
    EXPECT_EQ(roll(), ExitCode::kDone);
    EXPECT_THAT(events_, ElementsAre("wave", "healthy", "healthy", "wave", "healthy", "wave", "healthy",
                                     "result", "done"));
}

TEST_F(LeavingHostsTest, TheShareStaysWhileTheTrackerMayNotHaveHeardFromAllHosts) {
    report_age_ = 0;
    options_.deadline = std::chrono::milliseconds(300);
    EXPECT_EQ(roll(), kRolloutDeadline);
    EXPECT_THAT(shares_, ElementsAre(share_with(0)));
}

TEST_F(RolloutTest, SendsOneHeadForEachWave) {
    EXPECT_EQ(roll(), ExitCode::kDone);
    EXPECT_THAT(sent_, ElementsAre("2 to canary", "2 to all"));
    EXPECT_THAT(events_, ElementsAre("wave", "healthy", "wave", "healthy", "result", "done"));
}

TEST_F(RolloutTest, GoesBackBeforeTheNextWaveIfAHostFails) {
    states_["canary"] = "failed";
    EXPECT_EQ(roll(), kRolloutStopped);
    EXPECT_THAT(sent_, ElementsAre("2 to canary", "1 to all, urgent"));
}

TEST_F(RolloutTest, NamesTheFailedHostsIfTheTrackerFailsDuringTheReturn) {
    states_["canary"] = "failed";
    return_fails_ = true;
    EXPECT_EQ(roll(), ExitCode::kFailed);
    EXPECT_EQ(message_,
              "release 2: stopped, because hosts have failed: canary: the return to release 1 is not "
              "confirmed: the tracker: its disk is full");
}

TEST_F(RolloutTest, AFinishedRolloutIsNeitherSentNorUndoneAgain) {
    ASSERT_EQ(roll(), ExitCode::kDone);
    sent_.clear();
    EXPECT_EQ(roll(), ExitCode::kDone);
    states_["other"] = "failed";
    EXPECT_EQ(roll(), kRolloutStopped);
    EXPECT_THAT(sent_, IsEmpty());
    EXPECT_EQ(change_.value().state, channel::Change::State::kFinished);
}

TEST_F(RolloutTest, SkipsAndNamesAsManySilentHostsAsAllowed) {
    states_["other"] = "silent";
    options_.deadline = {};
    EXPECT_EQ(roll(), kRolloutDeadline);
    options_.max_unavailable = "50%";
    EXPECT_EQ(roll(), ExitCode::kDone);
    EXPECT_EQ(change_.value().reason, "skipped: other");
}

TEST_F(RolloutTest, NeverSkipsTheOnlyCanary) {
    states_["canary"] = "silent";
    options_.deadline = {};
    options_.max_unavailable = "100%";
    EXPECT_EQ(roll(), kRolloutDeadline);
    EXPECT_THAT(sent_, ElementsAre("2 to canary"));
}

TEST_F(RolloutTest, ToleratesAsManyFailuresAsAllowed) {
    states_["other"] = "failed";
    options_.stop_at = "1";
    EXPECT_EQ(roll(), ExitCode::kDone);
}

TEST_F(RolloutTest, NoLimitToleratesAWaveWhoseHostsHaveAllFailed) {
    states_["canary"] = "failed";
    options_.stop_at = "1";
    EXPECT_EQ(roll(), kRolloutStopped);
    EXPECT_THAT(sent_, ElementsAre("2 to canary", "1 to all, urgent"));
}

TEST_F(RolloutTest, ContinuesAfterARenewalOfItsHead) {
    renewals_ = 1;
    EXPECT_EQ(roll(), ExitCode::kDone);
    EXPECT_THAT(sent_, ElementsAre("2 to canary", "2 to all"));
    EXPECT_EQ(head_.sequence, 5);
}

TEST_F(RolloutTest, EndsIfHostsHaveAnotherReleaseWithItsNumberAndSequence) {
    digest_ = channel::Sha256{9};
    EXPECT_EQ(roll(), ExitCode::kRefused);
}

TEST_F(RolloutTest, LeavesTheWaveAsItIsAtTheDeadlineOrASignal) {
    states_["canary"] = "fetching";
    stop_.request();
    EXPECT_EQ(roll(), ExitCode::kInterrupted);
    options_.deadline = {};
    EXPECT_EQ(roll(), kRolloutDeadline);
    EXPECT_THAT(sent_, ElementsAre("2 to canary", "2 to canary"));
}

TEST_F(RolloutTest, ASoakEndsOnlyWithAReportFromAfterItsEnd) {
    options_.soak = std::chrono::milliseconds(1);
    options_.deadline = std::chrono::milliseconds(500);
    report_age_ = 40;  // dead, but not silent yet
    EXPECT_EQ(roll(), kRolloutDeadline);
    EXPECT_THAT(sent_, ElementsAre("2 to canary"));
    options_.deadline = std::chrono::hours(1);
    report_age_ = -1;
    EXPECT_EQ(roll(), ExitCode::kDone);
}

TEST_F(RolloutTest, ContinuesWithTheWaveThatWasReached) {
    head_.wave->share = channel::kBuckets;
    EXPECT_EQ(roll(), ExitCode::kDone);
    EXPECT_THAT(sent_, ElementsAre("2 to all"));
}

TEST_F(RolloutTest, StagingNeverTakesTheReleaseFromAHostThatHasSwitched) {
    options_.staged = true;
    head_.wave->labels = {"canary"};
    EXPECT_EQ(roll(), ExitCode::kDone);
    EXPECT_THAT(sent_, IsEmpty());
    EXPECT_THAT(events_, ElementsAre("fetched", "result"));
}

TEST_F(RolloutTest, SendsNothingForAnUnknownLabelOrAWrongRelease) {
    options_.waves = "label=canray";
    EXPECT_EQ(roll(), ExitCode::kUsage);
    options_.waves = "100%";
    for (const std::int64_t release : {1, 3}) {
        options_.release = release;
        EXPECT_EQ(roll(), ExitCode::kUsage) << release;
    }
    EXPECT_THAT(sent_, IsEmpty());
}

TEST_F(RolloutTest, EndsIfAnotherPublisherSendsAHead) {
    foreign_heads_ = 1;
    EXPECT_EQ(roll(), ExitCode::kRefused);
    EXPECT_THAT(sent_, ElementsAre("2 to canary"));
}

}  // namespace
}  // namespace shoal::client
