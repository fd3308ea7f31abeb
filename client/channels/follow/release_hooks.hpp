#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "client/channels/follow/follow_hooks.hpp"
#include "client/channels/follow/follow_plan.hpp"
#include "client/channels/follow/follower_calls.hpp"
#include "client/channels/follow/service_health.hpp"

namespace shoal::daemon {

/// Runs a follower's programs, one at a time: --check before a switch, --on-switch after it, then --health
/// until it passes, and from then on at intervals.
class ReleaseHooks {
  public:
    struct Result {
        enum class Of { kCheck, kSwitch, kPeriodicHealth };

        Of of;
        channel::ReleaseName release;
        std::string failure;  ///< begins with the program's option; empty: it has passed
    };

    ReleaseHooks(std::string channel, FollowHooks options, const Follower& follower, FollowerCalls& calls,
                 const FollowRecord& record);

    [[nodiscard]] const FollowHooks& options() const { return options_; }
    void set_options(FollowHooks options);
    [[nodiscard]] const ServiceHealth& health() const { return health_; }
    /// Whether a check or a switch is waiting for its result.
    [[nodiscard]] bool is_busy() const { return stage_ != Stage::kNone; }
    /// That check or switch.
    [[nodiscard]] FollowAction action() const {
        using enum FollowAction::Kind;
        return is_busy() ? FollowAction{stage_ == Stage::kCheck ? kCheck : kSwitch, release_}
                         : FollowAction{};
    }

    void begin_check(const LocalRelease& release);
    /// For a release that has become the current one. Returns false if there is no program to wait for.
    bool begin_switch(const LocalRelease& release);
    /// Returns nothing while the switch goes on.
    std::optional<Result> ended(const HookResult& result);
    /// Kills the running program, and ends the check or the switch.
    void stop();
    /// Runs --health if it is due.
    void tick(std::int64_t now);

  private:
    enum class Stage { kNone, kCheck, kOnSwitch, kFirstHealth };

    void run(std::string_view event, const channel::ReleaseName& name);
    void await_health();

    std::string channel_;
    FollowHooks options_;
    const Follower& follower_;
    FollowerCalls& calls_;
    const FollowRecord& record_;
    ServiceHealth health_;
    Stage stage_ = Stage::kNone;
    channel::ReleaseName release_;  ///< of the last program
    std::int64_t health_until_ = 0;
};

}  // namespace shoal::daemon
