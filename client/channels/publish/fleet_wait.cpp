#include "client/channels/publish/fleet_wait.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>

#include "client/channels/tracker_api/host_reports.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kMinPollInterval{100};
constexpr milliseconds kMaxPollInterval{1000};
constexpr std::chrono::seconds kProgressInterval{15};
constexpr std::chrono::seconds kBackWithin{60};  // after a stop
constexpr std::string_view kMaxUnavailable = "--max-unavailable";

std::string host_names(const std::vector<HostStatus>& hosts, bool why) {
    constexpr std::size_t kShown = 10;
    std::string names;
    for (std::size_t i = 0; i < std::min(hosts.size(), kShown); ++i) {
        names += (i == 0 ? "" : ", ") + printable(hosts[i].name);
        if (why && !hosts[i].why.empty()) names += fmt::format(" ({})", printable(hosts[i].why));
    }
    if (hosts.size() > kShown) names += fmt::format(" and {} more", hosts.size() - kShown);
    return names;
}

/// For the channel's history.
std::string exceptions_of(const WaveProgress& progress) {
    std::string text = progress.failed.empty() ? "" : "failed: " + host_names(progress.failed, true);
    if (!progress.skipped.empty())
        text += (text.empty() ? "skipped: " : "; skipped: ") + host_names(progress.skipped, false);
    if (!progress.pinned.empty())
        text += (text.empty() ? "pinned: " : "; pinned: ") + host_names(progress.pinned, false);
    return text;
}

/// A wave without a host proves nothing.
bool is_ready(const WaveProgress& progress) {
    return progress.hosts > 0 && progress.missing.empty();
}

}  // namespace

nlohmann::ordered_json RolloutEvent::fields() const {
    nlohmann::ordered_json out = nlohmann::ordered_json::object();
    for (const auto& [key, count] : counts) out[key] = count;
    if (!skipped.empty()) out["skipped_hosts"] = skipped;
    if (!pinned.empty()) out["pinned_hosts"] = pinned;
    if (name == "result")
        out["rollout"] = rollout ? channel::rollout_json(*rollout) : nlohmann::ordered_json();
    return out;
}

void WaitLimits::validate() const {
    static_cast<void>(FailureLimit(stop_at));
    static_cast<void>(FailureLimit(max_unavailable, kMaxUnavailable));
}

FleetWait::FleetWait(const ChannelControl& control, const WaitLimits& limits, WaitCalls calls,
                     std::string command)
    : control_(control),
      calls_(std::move(calls)),
      command_(std::move(command)),
      limit_(limits.stop_at),
      unavailable_(limits.max_unavailable, kMaxUnavailable),
      ends_at_(Clock::now() + limits.deadline) {}

void FleetWait::start(std::int64_t sequence, const ChangeStep& step) {
    change_ = step.change;
    change_.sequence = sequence;
    decides_ = step.decides;
    has_wave_ = step.wave.has_value();
    wave_ = step.wave.value_or(channel::Wave{});
    expect(fmt::format("release {}", change_.assigned().number), {channel::kBuckets, {}, {}});
}

void FleetWait::expect(std::string title, channel::Wave wave) {
    title_ = std::move(title);
    wave_.share = wave.share;
    wave_.labels = std::move(wave.labels);
    wave_began_ = shown_at_ = Clock::now();
    empty_since_.reset();
}

std::optional<channel::InfoHash> FleetWait::torrent_of(const std::optional<channel::ReleaseName>& release) {
    if (!release) return std::nullopt;
    auto& torrent = torrents_[release->digest];
    try {
        if (!torrent) torrent = control_.torrent_of(*release);
    } catch (const Error& failure) {
        warn_once(tracker_warning_, failure.what());  // only BEP 46 clients need it
    }
    return torrent;
}

void FleetWait::send_head(const std::optional<channel::InfoHash>& torrent) {
    const auto of_others = torrent_of(wave_.others);
    send(has_wave_ ? std::optional(wave_) : std::nullopt,
         wave_.share == channel::kBuckets ? torrent : of_others, ends_at_);
}

void FleetWait::send(const std::optional<channel::Wave>& wave,
                     const std::optional<channel::InfoHash>& torrent, Clock::time_point until) {
    const std::string what = fmt::format("release {}", change_.assigned().number);
    while (true) {
        try {
            ++change_.sequence;
            return control_.send_head(change_, wave, torrent);
        } catch (const Error& failure) {
            if (failure.code() != ExitCode::kNoPeer) throw;
            warn_once(tracker_warning_, failure.what());
        }
        if (Clock::now() >= until)
            throw Error(kRolloutDeadline, what, "no tracker was reachable before the deadline",
                        fmt::format("check that the trackers are running, then run {} again", command_));
        if (calls_.pause(kMaxPollInterval))
            throw Error(ExitCode::kInterrupted, what, "interrupted before a tracker was reached",
                        fmt::format("run {} again", command_));
    }
}

void FleetWait::until_ready() {
    auto progress = poll();
    for (; !progress || !is_ready(*progress); progress = poll()) pause(progress);
    const std::size_t ready = progress->healthy.size();
    if (!progress->failed.empty())
        calls_.warn(fmt::format("{}: --stop-at tolerates the failure of {}", title_,
                                host_names(progress->failed, true)));
    if (channel::is_for_nobody(wave_))
        report({"fetched",
                fmt::format("{} is on {}, and waits for 'shoal rollout' without --staged", title_,
                            count_of(ready, "host")),
                {{"hosts", progress->hosts}}});
    else
        report({"healthy",
                fmt::format("{}: {} of {} healthy", title_, ready, progress->hosts),
                {{"hosts", progress->hosts}, {"healthy", ready}}});
}

void FleetWait::report(RolloutEvent event) const {
    event.counts.emplace_back("skipped", result_.skipped.size());
    for (const HostStatus& host : result_.skipped) event.skipped.push_back(printable(host.name));
    if (!event.skipped.empty())
        event.text +=
            fmt::format("; {} skipped: {}", event.skipped.size(), host_names(result_.skipped, false));
    for (const HostStatus& host : result_.pinned) event.pinned.push_back(printable(host.name));
    if (!event.pinned.empty())
        event.text += fmt::format("; {} pinned: {}", event.pinned.size(), host_names(result_.pinned, false));
    calls_.on_event(event);
}

void FleetWait::finish() {
    if (!decides_) return;
    change_.state = channel::Change::State::kFinished;
    change_.reason = exceptions_of(result_);
    record();
}

void FleetWait::report_result() const {
    channel::RolloutJob job{change_.desired.number};
    RolloutEvent event{"result",
                       fmt::format("release {}: {} of {} ready", job.release, result_.healthy.size(),
                                   count_of(result_.hosts, "host")),
                       {}};
    try {
        if (calls_.origin_bytes) job.origin_bytes = calls_.origin_bytes();
    } catch (const Error& failure) {
        calls_.warn(fmt::format("{}: the origin's bytes are unknown", failure.what()));
    }
    try {
        event.rollout = control_.conclude(job);
    } catch (const Error& failure) {
        calls_.warn(
            fmt::format("{}: see 'shoal channel log' for the record of this {}", failure.what(), command_));
    }
    if (event.rollout)
        event.text = fmt::format("{}", fmt::join(channel::describe_rollout(*event.rollout), "\n"));
    calls_.on_event(event);
}

void FleetWait::record() {
    try {
        control_.record(change_);
    } catch (const Error& failure) {
        calls_.warn(fmt::format("{}: the change may stay in progress until {} is run again", failure.what(),
                                command_));
    }
}

void FleetWait::soak(milliseconds time) {
    Clock::time_point soaked = Clock::now() + time;
    std::int64_t ended_at = 0;  // 0 until then
    while (true) {
        auto progress = poll();
        if (progress) {
            if (progress->hosts == 0) until_ready();  // other hosts have to pass the whole soak
            if (progress->hosts == 0 || std::ranges::any_of(progress->missing, &HostStatus::is_silent)) {
                soaked = Clock::now() + time;
                ended_at = 0;
            }
            if (ended_at == 0 && Clock::now() >= soaked) ended_at = steady_seconds();
            if (ended_at != 0 && time.count() > 0) require_reports_since(*progress, ended_at);
            if (ended_at != 0 && is_ready(*progress)) return;
        }
        pause(progress);
    }
}

void FleetWait::require_no_failure() {
    // Another release may have followed long ago, and the hosts' reports are then about that one.
    try {
        poll();
    } catch (const Error& failure) {
        if (failure.code() != ExitCode::kRefused) throw;
    }
}

WaveProgress FleetWait::assess(const std::vector<HostStatus>& hosts) const {
    WaveProgress progress =
        progress_of(hosts, wave_, control_.root().name, change_.assigned(), change_.sequence, since_,
                    change_.action == channel::Change::Action::kRollback ||
                        change_.state == channel::Change::State::kUndone);
    apply_max_unavailable(progress, wave_, unavailable_);
    return progress;
}

std::optional<WaveProgress> FleetWait::poll() {
    std::vector<HostStatus> hosts;
    try {
        follow_later_head();
        hosts = control_.hosts();
    } catch (const Error& failure) {
        if (failure.code() != ExitCode::kNoPeer) throw;
        warn_once(tracker_warning_, failure.what());
        empty_since_.reset();
        return std::nullopt;
    }
    const WaveProgress& progress = result_ = assess(hosts);
    if (!progress.skipped.empty())
        warn_once(skip_warning_,
                  fmt::format("skipping {}: {}", count_of(progress.skipped.size(), "silent host"),
                              host_names(progress.skipped, false)));
    std::vector<HostStatus> diverged;
    std::ranges::copy_if(hosts, std::back_inserter(diverged), [&](const HostStatus& host) {
        return !host.is_silent() && !host.pinned && host.sequence == change_.sequence &&
               !host.reports_on(change_.assigned());
    });
    if (!diverged.empty())
        throw Error(ExitCode::kRefused, title_,
                    fmt::format("hosts already have another head with sequence {}: {}", change_.sequence,
                                host_names(diverged, false)),
                    "publish again");
    const bool all_failed = progress.hosts > 0 && progress.failed.size() == progress.hosts;
    if (all_failed || limit_.exceeded(progress.failed.size(), progress.hosts)) stop(progress);
    if (progress.hosts > 0)
        empty_since_.reset();
    else if (decides_)
        widen_empty_wave(hosts);
    return progress;
}

void FleetWait::widen_empty_wave(const std::vector<HostStatus>& hosts) {
    if (!empty_since_) empty_since_ = steady_seconds();
    // A tracker that has lost its state lists only some hosts at first, and the share would rise too far.
    const std::int64_t all_listed_at = *empty_since_ + 3 * kReportInterval.count();
    if (std::ranges::none_of(hosts, [&](const HostStatus& host) { return host.seen_at >= all_listed_at; }))
        return;
    const std::int64_t share = widen_to_hosts({wave_}, hosts, control_.root().name).front().share;
    if (share == wave_.share) return;
    wave_.share = share;
    empty_since_.reset();
    calls_.warn(fmt::format("{}: its hosts have left: continuing with {}", title_, describe_wave(wave_)));
    send_head(torrent_of(change_.assigned()));
}

void FleetWait::follow_later_head() {
    const std::int64_t there = control_.current_sequence();
    if (there <= change_.sequence) return;
    if (const auto current = control_.current()) {
        // A renewal changes nothing for the hosts, and a rollout of a staged release does not stop its
        // download.
        const channel::Head& head = current->said.head.head;
        const bool same_hosts = head.staged() ? head.wave == wave_ : wave_.share == channel::kBuckets;
        if (head.sequence >= there && head.newest() == change_.assigned() &&
            (same_hosts || channel::is_for_nobody(wave_))) {
            if (!same_hosts) decides_ = false;  // that rollout decides about going back
            change_.sequence = head.sequence;
            return;
        }
    }
    throw Error(
        ExitCode::kRefused, control_.root().name,
        fmt::format("another publisher has changed the channel: the channel is at sequence {}, this {} at {}",
                    there, command_, change_.sequence),
        "see 'shoal channel log'");
}

void FleetWait::pause(const std::optional<WaveProgress>& progress) {
    if (progress) show(*progress);
    if (Clock::now() >= ends_at_) {
        if (!progress)
            throw Error(kRolloutDeadline, title_, "no tracker answered before the deadline",
                        fmt::format("check that the trackers are running, then run {} again", command_));
        if (progress->hosts == 0)
            throw Error(kRolloutDeadline, title_, "no host was there to take it before the deadline",
                        "run 'shoal follow' on the hosts");
        report_result();
        if (progress->missing.empty())
            throw Error(kRolloutDeadline, title_, "the deadline passed during the soak",
                        "run rollout again with a longer --deadline");
        throw Error(kRolloutDeadline, title_,
                    fmt::format("{} of {} not ready at the deadline", progress->missing.size(),
                                count_of(progress->hosts, "host")),
                    host_names(progress->missing, true));
    }
    // The pauses grow with the time that the wave has taken, so that they add little to it.
    const auto waited = std::chrono::duration_cast<milliseconds>(Clock::now() - wave_began_);
    if (calls_.pause(std::clamp(waited / 10, kMinPollInterval, kMaxPollInterval)))
        throw Error(ExitCode::kInterrupted, title_, "interrupted; the channel stays as it is",
                    fmt::format("run {} again to continue", command_));
}

void FleetWait::show(const WaveProgress& progress) {
    std::vector<HostStatus> silent = progress.missing;
    std::erase_if(silent, [](const HostStatus& host) { return !host.is_silent(); });
    if (silent.empty())
        host_warning_.clear();
    else
        warn_once(host_warning_, fmt::format("{}: waiting for {}; --max-unavailable allows silent hosts, and "
                                             "'shoal channel forget' removes a host that is gone for good",
                                             title_, host_names(silent, true)));
    if (Clock::now() < shown_at_ + kProgressInterval) return;
    shown_at_ = Clock::now();
    if (progress.hosts == 0) return calls_.progress(title_ + ": waiting for a host that follows the channel");
    calls_.progress(fmt::format(
        "{}: {} of {} ready; {}", title_, progress.healthy.size(), progress.hosts,
        progress.missing.empty() ? "soaking" : "waiting for " + host_names(progress.missing, true)));
}

void FleetWait::stop(const WaveProgress& bad) {
    const std::string what = fmt::format("release {}", change_.assigned().number);
    const std::string why = "stopped, because hosts have failed: " + host_names(bad.failed, true);
    if (!decides_) {
        report_result();
        throw Error(kRolloutStopped, what, why,
                    "the channel stays as it is; repair them, add --retry, or run 'shoal rollback'");
    }
    change_ = after_failure(change_, wave_, bad.failed);
    change_.reason = exceptions_of(bad);
    if (change_.state == channel::Change::State::kFailed) {
        record();
        report_result();
        const std::string cause = change_.action == channel::Change::Action::kRollback
                                      ? "a rollback is not undone automatically"
                                      : "there is no earlier release to go back to automatically";
        throw Error(kRolloutStopped, what, why,
                    cause + "; publish a corrected release, or name another with 'shoal rollback --release'");
    }
    // Also after the deadline: a bad release must not stay because no tracker answers.
    try {
        send(std::nullopt, torrent_of(change_.previous), std::max(ends_at_, Clock::now() + kBackWithin));
    } catch (const Error& failure) {
        if (failure.code() == kRolloutDeadline || failure.code() == ExitCode::kInterrupted) throw;
        if (failure.code() != ExitCode::kRefused)
            throw Error(failure.code(), what, why,
                        fmt::format("the return to release {} is not confirmed: {}",
                                    change_.assigned().number, failure.what()));
        throw Error(kRolloutStopped, what, why, fmt::format("the hosts cannot return: {}", failure.what()));
    }
    report({"stopped",
            fmt::format("{}: {} of {} hosts failed: all hosts return to release {}", title_,
                        bad.failed.size(), bad.hosts, change_.assigned().number),
            {{"failed", bad.failed.size()}, {"hosts", bad.hosts}}});
    const std::string advice = await_return(bad);
    report_result();
    throw Error(kRolloutStopped, what, why, advice);
}

std::string FleetWait::await_return(const WaveProgress& bad) {
    WaveProgress back = bad;
    const Clock::time_point until = Clock::now() + kBackWithin;
    do {
        try {
            if (control_.current_sequence() > change_.sequence)
                return "another publisher has changed the channel since: see 'shoal channel log'";
            back = assess(control_.hosts());
        } catch (const Error&) {  // a tracker that went away: the result names the hosts
            back.missing = bad.failed;
            back.failed.clear();
        }
    } while (!back.missing.empty() && Clock::now() < until && !calls_.pause(kMaxPollInterval));
    back.missing.insert(back.missing.end(), back.failed.begin(), back.failed.end());
    back.missing.insert(back.missing.end(), back.skipped.begin(), back.skipped.end());
    return back.missing.empty() ? "all hosts are rolled back"
                                : "not rolled back yet: " + host_names(back.missing, true);
}

void FleetWait::warn_once(std::string& last, const std::string& text) const {
    if (std::exchange(last, text) != text) calls_.warn(text);
}

}  // namespace shoal::client
