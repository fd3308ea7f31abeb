#include "client/channels/publish/rollout.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <optional>
#include <utility>

#include "common/text/printable.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::seconds;

constexpr seconds kLookEvery{1};
constexpr seconds kBackWithin{60};  // after a stop

std::string names_of(const std::vector<HostStatus>& hosts, bool why) {
    constexpr std::size_t kShown = 10;
    std::string names;
    for (std::size_t i = 0; i < std::min(hosts.size(), kShown); ++i) {
        names += (i == 0 ? "" : ", ") + printable(hosts[i].name);
        if (why && !hosts[i].why.empty()) names += fmt::format(" ({})", printable(hosts[i].why));
    }
    if (hosts.size() > kShown) names += fmt::format(" and {} more", hosts.size() - kShown);
    return names;
}

/// One release on its way to all hosts of a channel: the state that its waves share.
class Rollout {
  public:
    Rollout(const ChannelControl& control, const RolloutOptions& options,
            const std::function<void(const RolloutEvent&)>& on_event, const Warn& warn,
            const StopSignal& stop)
        : control_(control), options_(options), on_event_(on_event), warn_(warn), stop_(stop) {}

    void run() {
        if (options_.staged) return stage();
        const std::vector<channel::Wave> waves = parse_waves(options_.waves);
        const auto there = find_releases();
        require_hosts(waves);
        for (std::size_t i = first_of(waves, there); i < waves.size(); ++i) {
            begin(waves[i], i, waves.size());
            watch(waves[i], false);
            if (i + 1 < waves.size() || options_.soak.count() > 0) watch(waves[i], true);
        }
        say("done", fmt::format("{} release {} is everywhere", name_, release_.number), {});
    }

  private:
    /// All hosts fetch it, so that the first wave need not wait for that.
    void stage() {
        const channel::Wave nobody;
        const auto there = find_releases();
        require_hosts({nobody});
        wave_ = fmt::format("release {}", release_.number);
        // Whoever has switched to it already is not to go back for this.
        if (!there || channel::is_for_nobody(*there)) say_head(release_, with_others(nobody), ends_at_);
        watch(nobody, false);
    }

    /// The wave that this release has reached already.
    std::optional<channel::Wave> find_releases() {
        const auto current = control_.current();
        const ChannelTrackers::History history = control_.history();
        // Who may not sign heads has left the channel's first releases at the trackers.
        const bool first = !current && history.sequence == 0 && !history.releases.empty();
        if (!current && !first)
            throw Error(
                ExitCode::kUsage, name_, "has no current release",
                "publish one with 'shoal publish --staged'; if a new root dropped the current release, first "
                "choose another with 'shoal rollback'");
        for (const channel::ReleaseName& kept : history.releases)
            if (kept.number == options_.release) release_ = kept;
        if (release_.number != options_.release || release_.digest == channel::Sha256{})
            throw Error(ExitCode::kUsage, fmt::format("release {}", options_.release),
                        "the trackers do not have it", "'shoal channel status' lists their releases");
        torrent_ = control_.torrent_of(release_);
        if (first) return std::nullopt;
        const channel::Head& head = current->said.head.head;
        sequence_ = head.sequence;
        const bool goes_on = release_ == head.newest() && head.wave;
        others_ = goes_on ? head.wave->others : current->everybodys();
        if (release_ == others_)
            throw Error(ExitCode::kUsage, fmt::format("release {}", options_.release),
                        "is already fully rolled out", "publish the next release with --staged");
        others_torrent_ = torrent_of_others();
        return goes_on ? head.wave : std::nullopt;
    }

    [[nodiscard]] std::optional<channel::InfoHash> torrent_of_others() const {
        if (!others_) return std::nullopt;
        try {
            return control_.torrent_of(*others_);
        } catch (const Error& failure) {
            warn_(failure.what());  // a tracker that lost it: the rollout itself needs it only to go back
            return std::nullopt;
        }
    }

    /// A rollout that was interrupted goes on: no host that has switched is to go back for it.
    static std::size_t first_of(const std::vector<channel::Wave>& waves,
                                const std::optional<channel::Wave>& there) {
        std::size_t first = 0;
        for (std::size_t i = 1; there && i < waves.size(); ++i)
            if (there->share == channel::kBuckets ||
                (waves[i].share <= there->share &&
                 std::includes(there->labels.begin(), there->labels.end(), waves[i].labels.begin(),
                               waves[i].labels.end())))
                first = i;
        return first;
    }

    /// A label that was misspelt must not let a release pass to the next wave untried.
    void require_hosts(const std::vector<channel::Wave>& waves) const {
        const std::vector<HostStatus> hosts = control_.hosts();
        for (const channel::Wave& wave : waves) {
            for (const std::string& label : wave.labels) {
                const bool borne = std::any_of(hosts.begin(), hosts.end(), [&](const HostStatus& host) {
                    return host.seen_at >= since_ &&
                           std::find(host.labels.begin(), host.labels.end(), label) != host.labels.end();
                });
                if (!borne)
                    throw Error(ExitCode::kUsage, "label " + label, "no host that follows the channel has it",
                                "'shoal channel hosts' shows their labels");
            }
        }
        if (progress_of(hosts, waves.back(), name_, 0, 0, since_).hosts == 0)
            throw Error(ExitCode::kUsage, name_, "no host follows it", "run 'shoal follow' on the hosts");
    }

    /// Tries again while no tracker can be reached.
    /// @param urgent  followers may hear of it without one
    void say_head(const channel::ReleaseName& release, const std::optional<channel::Wave>& wave,
                  Clock::time_point until, bool urgent = false) {
        const bool is_everybodys = release == release_ && (!wave || wave->share == channel::kBuckets);
        const auto& torrent = is_everybodys ? torrent_ : others_torrent_;
        while (true) {
            try {
                return control_.send_head(++sequence_, release, wave, torrent, urgent);
            } catch (const Error& failure) {
                if (failure.code() != ExitCode::kNoPeer) throw;
                warn_away(failure);
            }
            if (Clock::now() >= until)
                throw Error(kRolloutDeadline, fmt::format("release {}", release.number),
                            "no tracker was reachable before the deadline",
                            "check that the trackers are running, then run rollout again");
            if (stop_.wait_for(kLookEvery))
                throw Error(ExitCode::kInterrupted, fmt::format("release {}", release.number),
                            "interrupted before a tracker was reached", "run rollout again");
        }
    }

    void warn_away(const Error& failure) {
        if (std::exchange(away_, failure.what()) != failure.what()) warn_(failure.what());
    }

    void begin(const channel::Wave& wave, std::size_t number, std::size_t of) {
        say_head(release_, with_others(wave), ends_at_);
        wave_ = fmt::format("wave {} of {}", number + 1, of);
        say("wave", fmt::format("{}: release {} for {}", wave_, release_.number, who(wave)),
            {{"wave", number + 1}, {"of", of}});
    }

    /// Also the last one: who goes on, or back, has to know what everybody had.
    [[nodiscard]] channel::Wave with_others(channel::Wave wave) const {
        wave.others = others_;
        return wave;
    }

    static std::string who(const channel::Wave& wave) {
        if (wave.share == channel::kBuckets) return "everybody";
        std::string words;
        for (const std::string& label : wave.labels)
            words += fmt::format("{}label {}", words.empty() ? "" : ", ", label);
        if (wave.share > 0)
            words += fmt::format("{}{:g} %", words.empty() ? "" : ", ",
                                 100.0 * static_cast<double>(wave.share) / channel::kBuckets);
        return words;
    }

    /// Until all hosts of the wave are healthy; or, where they are and it is to soak, for that long. A silent
    /// host starts the soak again, and it ends only when every host has reported after its last second.
    void watch(const channel::Wave& wave, bool soaking) {
        Clock::time_point soaked = Clock::now() + options_.soak;
        std::int64_t soak_ended_at = 0;  // seconds since 1970; 0 until then
        while (true) {
            if (auto progress = look(wave)) {
                if (limit_.exceeded(progress->failed.size(), progress->hosts)) stop(wave, *progress);
                if (warn_of_silent_hosts(*progress)) {
                    soaked = Clock::now() + options_.soak;
                    soak_ended_at = 0;
                }
                if (soak_ended_at == 0 && Clock::now() >= soaked) soak_ended_at = std::time(nullptr);
                if (soaking && soak_ended_at != 0 && options_.soak.count() > 0)
                    require_reports_since(*progress, soak_ended_at);
                if (progress->missing.empty() && (!soaking || soak_ended_at != 0)) {
                    if (!soaking) say_done(*progress);
                    return;
                }
                if (Clock::now() >= ends_at_) throw deadline_error(*progress);
            } else if (Clock::now() >= ends_at_) {
                throw Error(kRolloutDeadline, wave_, "no tracker answered before the deadline",
                            "check that the trackers are running, then run rollout again");
            }
            if (stop_.wait_for(kLookEvery))
                throw Error(ExitCode::kInterrupted, wave_, "interrupted; the wave stays as it is",
                            "run rollout again to continue, or 'shoal rollback'");
        }
    }

    /// @return whether there are any
    bool warn_of_silent_hosts(const WaveProgress& progress) {
        std::vector<HostStatus> silent = progress.missing;
        std::erase_if(silent, [](const HostStatus& host) { return host.state != "silent"; });
        const std::string names = names_of(silent, true);
        if (std::exchange(silent_, names) != names && !silent.empty())
            warn_(
                fmt::format("{}: waiting for {}; 'shoal channel forget' removes a host that is gone for good",
                            wave_, names));
        return !silent.empty();
    }

    [[nodiscard]] Error deadline_error(const WaveProgress& progress) const {
        if (progress.missing.empty())
            return {kRolloutDeadline, wave_, "the deadline passed during the soak",
                    "run rollout again with a longer --deadline"};
        return {kRolloutDeadline, wave_,
                fmt::format("{} of {} not ready at the deadline", progress.missing.size(),
                            count_of(progress.hosts, "host")),
                names_of(progress.missing, true)};
    }

    void say_done(const WaveProgress& progress) const {
        if (options_.staged)
            return say("fetched",
                       fmt::format("{} is on {}, and waits for 'shoal rollout' without --staged", wave_,
                                   count_of(progress.hosts, "host")),
                       {{"hosts", progress.hosts}});
        say("healthy", fmt::format("{}: {} of {} healthy", wave_, progress.healthy.size(), progress.hosts),
            {{"hosts", progress.hosts}, {"healthy", progress.healthy.size()}});
    }

    /// Nothing where no tracker answers: without reports no further wave begins.
    std::optional<WaveProgress> look(const channel::Wave& wave) {
        try {
            if (const std::int64_t there = control_.current_sequence(); there > sequence_)
                throw Error(ExitCode::kRefused, name_,
                            fmt::format("another publisher has changed the channel: the channel is at "
                                        "sequence {}, this rollout at {}",
                                        there, sequence_),
                            "see 'shoal channel log'");
            return progress_of(control_.hosts(), wave, name_, release_.number, sequence_, since_);
        } catch (const Error& failure) {
            if (failure.code() != ExitCode::kNoPeer) throw;
            warn_away(failure);
            return std::nullopt;
        }
    }

    [[noreturn]] void stop(const channel::Wave& wave, const WaveProgress& bad) {
        if (!others_)
            throw Error(kRolloutStopped, fmt::format("release {}", release_.number),
                        "stopped, because hosts have failed: " + names_of(bad.failed, true),
                        "there is no earlier release to go back to; publish a corrected one");
        // Also after the deadline: what is bad must not stay for want of a tracker.
        say_head(*others_, std::nullopt, std::max(ends_at_, Clock::now() + kBackWithin), true);
        say("stopped",
            fmt::format("{}: {} of {} hosts failed: all hosts return to release {}", wave_, bad.failed.size(),
                        bad.hosts, others_->number),
            {{"failed", bad.failed.size()}, {"hosts", bad.hosts}});
        std::vector<HostStatus> missing;
        const Clock::time_point until = Clock::now() + kBackWithin;
        do {
            try {
                missing =
                    progress_of(control_.hosts(), wave, name_, others_->number, sequence_, since_).missing;
            } catch (const Error&) {  // a tracker that went away: said below
                missing = bad.missing;
            }
        } while (!missing.empty() && Clock::now() < until && !stop_.wait_for(kLookEvery));
        throw Error(kRolloutStopped, fmt::format("release {}", release_.number),
                    "stopped, because hosts have failed: " + names_of(bad.failed, true),
                    missing.empty() ? "all hosts are rolled back"
                                    : "not rolled back yet: " + names_of(missing, false));
    }

    void say(const char* event, const std::string& text, decltype(RolloutEvent::counts) counts) const {
        on_event_({event, text, std::move(counts)});
    }

    const ChannelControl& control_;
    const RolloutOptions& options_;
    const std::function<void(const RolloutEvent&)>& on_event_;
    const Warn& warn_;
    const StopSignal& stop_;
    const std::string& name_ = control_.root().name;
    const FailureLimit limit_{options_.stop_at};
    const Clock::time_point ends_at_ = Clock::now() + options_.deadline;
    /// Fixed for the whole rollout, so that a host that dies during it stays in its wave.
    const std::int64_t since_ = std::time(nullptr) - kSilentHost;
    std::string silent_;  ///< the hosts of the last warning
    channel::ReleaseName release_;
    std::optional<channel::ReleaseName> others_;  ///< what everybody had before; none: it is the first one
    std::optional<channel::InfoHash> torrent_;    ///< of the release
    std::optional<channel::InfoHash> others_torrent_;  ///< of what everybody had before
    std::int64_t sequence_ = 0;                        ///< of our last head
    std::string wave_;                                 ///< for people
    std::string away_;                                 ///< why no tracker answers, as it was said last
};

}  // namespace

void roll_out(const ChannelControl& control, const RolloutOptions& options,
              const std::function<void(const RolloutEvent&)>& on_event, const Warn& warn,
              const StopSignal& stop) {
    Rollout(control, options, on_event, warn, stop).run();
}

}  // namespace shoal::client
