#include "client/channels/follow/release_hooks.hpp"

#include <utility>

#include "common/base/log.hpp"

namespace shoal::daemon {

ReleaseHooks::ReleaseHooks(std::string channel, FollowHooks options, const Follower& follower,
                           FollowerCalls& calls, const FollowRecord& record)
    : channel_(std::move(channel)),
      options_(std::move(options)),
      follower_(follower),
      calls_(calls),
      record_(record) {}

void ReleaseHooks::set_options(FollowHooks options) {
    if (options.health != options_.health) health_ = {};
    options_ = std::move(options);
}

void ReleaseHooks::run(std::string_view event, const channel::ReleaseName& name) {
    const LocalRelease* const release = record_.releases.find(name);
    if (release == nullptr) return;
    release_ = name;
    if (event == "health") health_.start(calls_.engine().steady_now());
    const Engine& engine = calls_.engine();
    const auto torrent =
        engine.find_in(release->hash, std::filesystem::path(record_.folder) / release->folder);
    calls_.run(follower_, hook_job(options_, event, channel_, *release, record_.folder,
                                   torrent ? engine.view(*torrent) : TorrentView()));
}

void ReleaseHooks::stop() {
    calls_.stop_hook(follower_);
    health_.cancel();
    stage_ = Stage::kNone;
}

void ReleaseHooks::begin_check(const LocalRelease& release) {
    stop();
    stage_ = Stage::kCheck;
    run("check", release.name);
}

bool ReleaseHooks::begin_switch(const LocalRelease& release) {
    stop();
    health_ = {};
    release_ = release.name;
    if (!options_.on_switch.empty()) {
        stage_ = Stage::kOnSwitch;
        run("switch", release.name);
    } else if (!options_.health.empty()) {
        await_health();
    }
    return is_busy();
}

void ReleaseHooks::await_health() {
    stage_ = Stage::kFirstHealth;
    health_until_ = calls_.engine().steady_now() + options_.seconds;
    run("health", release_);
}

std::optional<ReleaseHooks::Result> ReleaseHooks::ended(const HookResult& result) {
    const std::string why = refusal_of(result);
    const std::int64_t now = calls_.engine().steady_now();
    const auto finish = [&](Result::Of of, const char* option) {
        stage_ = Stage::kNone;
        return Result{of, release_, why.empty() ? why : option + why};
    };
    if (stage_ == Stage::kCheck) return finish(Result::Of::kCheck, "--check: ");
    if (stage_ == Stage::kOnSwitch) {
        if (!why.empty() || options_.health.empty()) return finish(Result::Of::kSwitch, "--on-switch: ");
        await_health();
        return std::nullopt;
    }
    const bool is_news = health_.end(why, now);
    if (is_news) calls_.changed(follower_);
    if (stage_ == Stage::kFirstHealth) {
        if (!why.empty() && now < health_until_) return std::nullopt;  // the service may still be starting
        return finish(Result::Of::kSwitch, "--health: ");
    }
    if (is_news && !why.empty()) log::warning("health check failed", {{"channel", channel_}, {"why", why}});
    return finish(Result::Of::kPeriodicHealth, "--health: ");
}

void ReleaseHooks::tick(std::int64_t now) {
    if (options_.health.empty() || !record_.told) return;
    // Each tick repeats it while the service starts.
    const bool due = is_busy() ? stage_ == Stage::kFirstHealth && !health_.runs()
                               : record_.told_ended && health_.is_due(now, options_.health_interval);
    if (due) run("health", *record_.told);
}

}  // namespace shoal::daemon
