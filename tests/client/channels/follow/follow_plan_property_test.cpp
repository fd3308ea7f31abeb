#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <random>
#include <utility>

#include "client/channels/follow/follow_plan.hpp"

namespace shoal::daemon {
namespace {

using Kind = FollowAction::Kind;

channel::ReleaseName named(std::int64_t number) {
    return {number, {static_cast<std::uint8_t>(number)}};
}

/// A host without a disk, whose downloads and programs end when the test says so.
class PlannedHost {
  public:
    explicit PlannedHost(unsigned seed) : random_(seed) { publish(); }

    void random_event() {
        switch (random_() % 9) {
            case 0:
                return publish();
            case 1:
                return take_head(1 + static_cast<std::int64_t>(random_() % releases_), false);
            case 2:
                return damage();
            case 3:
                return restart();
            case 4:
                return stall();
            default:
                return finish(random_() % 4 != 0);
        }
    }
    void publish() { take_head(static_cast<std::int64_t>(++releases_), true); }
    /// Returns false if the work does not end.
    bool settle() {
        for (int step = 0; step < 10 && observed_.activity.action.kind != Kind::kNothing; ++step)
            finish(true);
        return observed_.activity.action.kind == Kind::kNothing;
    }
    [[nodiscard]] FollowState state() const {
        return state_of(assignment(), record_.releases.find(current_));
    }

  private:
    [[nodiscard]] Assignment assignment() const {
        return {record_, root_, head_.sequence == 0 ? nullptr : &head_, "host", state_};
    }

    void take_head(std::int64_t number, bool continues) {
        const channel::Head next{"cam", head_.sequence + 1, number, named(number).digest};
        state_ = after_head(assignment(), next, continues, observed_.activity, record_);
        head_ = next;
        reconcile();
    }
    void damage() {
        const LocalRelease* const release =
            record_.releases.find(named(1 + static_cast<std::int64_t>(random_() % releases_)));
        if (release != nullptr && release->complete) observed_.damaged.push_back(release->name);
        reconcile();
    }
    void restart() {
        state_ = {};
        observed_.activity = {};
        reconcile();
    }
    void stall() {
        if (observed_.activity.action.kind != Kind::kDownload) return;
        observed_.activity = {observed_.activity.action, false, false, true};
        reconcile();
    }
    void finish(bool passes) {
        const FollowAction action = std::exchange(observed_.activity, {}).action;
        if (action.kind == Kind::kNothing) return;
        LocalRelease& release = *record_.releases.find(action.release);
        if (action.kind == Kind::kDownload)
            release.complete = true;
        else if (!passes)
            state_ = action.kind == Kind::kCheck
                         ? after_failed_check(assignment(), release.name, "why", record_)
                         : after_failed_switch(assignment(), release, "why", record_);
        else if (action.kind == Kind::kCheck)
            state_.checked = passed_ = release.name;
        else
            record_.told_ended = release.healthy = true;
        reconcile();
    }

    void reconcile() {
        for (int step = 0; step < 5; ++step) {
            observed_.current = record_.releases.find(current_);
            const Plan next = plan(assignment(), observed_);
            state_ = next.state;
            if (next.action == observed_.activity.action) return;
            begin(next.action);
        }
        ADD_FAILURE() << "the plan keeps changing although nothing happens";
    }
    void begin(FollowAction action) {
        observed_.activity = {};
        if (action.kind == Kind::kNothing) return;
        state_.checked.reset();
        if (action.release.number == 0) action.release.number = action.release.digest.front();
        LocalRelease* release = record_.releases.find(action.release);
        if (release == nullptr) {
            release = &record_.releases.add({});
            release->name = action.release;
            if (release->name.number > 1) release->previous = named(release->name.number - 1).digest;
        }
        if (action.kind == Kind::kRepair) {
            std::erase(observed_.damaged, release->name);
            release->complete = false;
            if (record_.told == release->name) record_.told_ended = false;
            action.kind = Kind::kDownload;
        }
        EXPECT_EQ(release->complete, action.kind != Kind::kDownload);
        EXPECT_FALSE(observed_.is_damaged(*release));
        if (action.kind == Kind::kSwitch) switch_to(*release);
        observed_.activity = {action};
    }
    void switch_to(LocalRelease& release) {
        EXPECT_TRUE(release.healthy || release.name == current_ || release.name == passed_)
            << "it is unchecked";
        record_.told = current_ = release.name;
        record_.told_ended = record_.told_failed = false;
        record_.releases.use(release);
    }

    std::mt19937 random_;
    FollowRecord record_;
    channel::Root root_;
    channel::Head head_;
    PlanState state_;
    Observed observed_{.has_check = true};
    std::uint64_t releases_ = 0;
    channel::ReleaseName current_;
    channel::ReleaseName passed_;  ///< the last --check
};

TEST(FollowPlanProperty, AfterAnyEventsAGoodReleaseBecomesHealthy) {
    for (unsigned seed = 0; seed < 2000 && !HasFailure(); ++seed) {
        SCOPED_TRACE(seed);
        PlannedHost host(seed);
        for (unsigned event = 0; event < seed % 100; ++event) host.random_event();
        host.publish();
        EXPECT_TRUE(host.settle());
        EXPECT_EQ(host.state(), FollowState::kHealthy);
    }
}

}  // namespace
}  // namespace shoal::daemon
