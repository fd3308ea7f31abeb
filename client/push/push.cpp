#include "client/push/push.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <memory>
#include <random>
#include <set>
#include <utility>

#include "client/push/host_list.hpp"
#include "client/push/installer.hpp"
#include "client/push/introductions.hpp"
#include "client/push/old_agent.hpp"
#include "client/push/origin.hpp"
#include "common/posix/open_files.hpp"
#include "common/text/units.hpp"

namespace shoal::client::push {
namespace {

constexpr std::chrono::milliseconds kTick{200};
/// For an agent to save its state and exit.
constexpr std::chrono::seconds kStopGrace{10};
constexpr std::size_t kNoHost = std::numeric_limits<std::size_t>::max();

void require_open_files(std::size_t hosts) {
    constexpr std::size_t kOwn = 256;  // for peers and the source
    const std::size_t needed = kOwn + hosts * LauncherProcess::kDescriptors;
    allow_many_open_files(std::max(kManyOpenFiles, needed));
    if (open_files_allowed() < needed)
        throw Error(
            ExitCode::kFailed, count_of(hosts, "host"),
            fmt::format("{} open files are needed, but the limit is {}", needed, open_files_allowed()),
            "raise the hard limit (ulimit -Hn), or push to fewer hosts at a time");
}

/// The event loop of the origin. A host is its index in `hosts_` and `processes_`.
class Push {
  public:
    Push(const PushOptions& options, PushReport::Style style, Job& job)
        : options_(options),
          job_(job),
          report_(style, job.facts, Clock::now()),
          origin_(options, job, wake_),
          processes_(options.hosts.size()) {
        for (const std::string& name : options.hosts) hosts_.push_back({name});
        poller_.watch_readable(wake_.file_descriptor(), kNoHost);
        poller_.watch_changes(job.stop.file_descriptor(), kNoHost);
    }

    void run() {
        try {
            while (!std::ranges::all_of(hosts_, &HostStatus::finished) || needs_source_facts()) step();
        } catch (...) {
            end_agents(kStopGrace);
            throw;
        }
        end_agents(options_.timeout);  // they remove their staging directories before they exit
        warn_about_old_agents();
        report_.summary(hosts_, Clock::now());
        throw_failures();
    }

  private:
    /// Something that a host has asked for, and that may still be in preparation.
    enum class Awaited { kContent, kIndexedContent, kProgramId, kArchive };

    /// A host that holds the source itself is done before the source is hashed.
    [[nodiscard]] bool needs_source_facts() const {
        return !origin_.content() && std::ranges::count(hosts_, HostState::kDone, &HostStatus::state) > 0;
    }

    void step() {
        launch_more();
        for (const std::string& warning : origin_.step(kTick, poller_.file_descriptor()))
            report_.warning(warning);
        if (job_.stop.requested())
            throw Error(ExitCode::kInterrupted, job_.facts.name, "interrupted",
                        "run the same command again to resume");
        for (const std::size_t host : poller_.ready())
            if (host != kNoHost) exchange(host);
        std::erase_if(waiting_, [this](const auto& entry) { return try_to_send(entry.first, entry.second); });
        if (origin_.take_resumed()) introductions_.origin_restarted();
        origin_.dial(introductions_.next_for_origin());
        if (Clock::now() >= next_tick_) tick(Clock::now());
    }

    void launch_more() {
        auto launching = static_cast<std::size_t>(std::ranges::count_if(hosts_, &HostStatus::launching));
        for (auto& [host, agent] : old_agents_) {
            if (launching >= options_.parallel || !agent.needs_restart() || !processes_[host]->exit_code() ||
                hosts_[host].finished())
                continue;
            agent.restarted();
            launch(host);
            ++launching;
        }
        for (; launched_ < hosts_.size() && launching < options_.parallel; ++launched_, ++launching)
            launch(launched_);
    }

    void launch(std::size_t host) {
        try {
            processes_[host] = std::make_unique<LauncherProcess>(
                options_.launcher.command_for(hosts_[host].name), poller_, host);
            hosts_[host].enter(HostState::kConnecting, Clock::now());
        } catch (const Error& error) {
            if (launched_ == 0) throw;  // it would be the same for every host
            fail(host, {error.code(), error.what()}, {});
        }
    }

    bool try_to_send(std::size_t host, Awaited what) {
        HostStatus& status = hosts_[host];
        if (status.finished()) return true;
        const SharedBytes& bytes = what == Awaited::kContent          ? origin_.content()
                                   : what == Awaited::kIndexedContent ? origin_.indexed_content()
                                   : what == Awaited::kProgramId      ? installer_.program_id()
                                                                      : installer_.archive();
        // The script sends no heartbeats, and the time that the origin takes is not the host's fault.
        if (status.launching()) status.heard = Clock::now();
        if (!bytes) return false;
        if (what == Awaited::kContent && old_agents_.contains(host)) {
            if (const auto refusal = old_agents_.at(host).refusal(options_.extra, origin_.private_path())) {
                fail(host, *refusal, kStopGrace);
                return true;
            }
        }
        processes_[host]->send(bytes);
        if (!status.launching()) status.enter(HostState::kChecking, Clock::now());
        return true;
    }

    void tick(Clock::time_point now) {
        next_tick_ = now + kTick;
        const bool beat = now >= next_heartbeat_;
        if (beat)
            next_heartbeat_ = now + std::min<Clock::duration>(options_.timeout / 5, std::chrono::seconds(5));
        for (std::size_t host = 0; host < launched_; ++host) {
            if (!processes_[host]) continue;
            LauncherProcess& process = *processes_[host];
            HostStatus& status = hosts_[host];
            // The installation script would take a heartbeat for a part of the archive.
            if (beat && status.state >= HostState::kConnected) process.send(heartbeat_);
            if (status.state == HostState::kInstalling)
                status.heard = std::max(status.heard, process.last_write());
            if (origin_.rechecking()) status.progressed = any_progressed_ = now;
            if (!process.exit_wakes_poller() || timed_out(status, now)) exchange(host);
            if (const auto failure = timed_out(status, now)) fail_by_timeout(host, *failure, now);
            process.enforce_deadline(now);
        }
        const bool hashing = !origin_.content() || std::ranges::any_of(waiting_, [](const auto& entry) {
            return entry.second == Awaited::kIndexedContent;
        });
        const double hashed = static_cast<double>(origin_.bytes_hashed()) /
                              static_cast<double>(std::max<std::uint64_t>(origin_.bytes(), 1));
        report_.progress(hosts_, hashing ? std::optional(hashed) : std::nullopt, now);
    }

    [[nodiscard]] std::optional<Failed> timed_out(const HostStatus& host, Clock::time_point now) const {
        return host.timed_out({options_.launcher.connect_timeout, options_.timeout}, any_progressed_, now);
    }

    void fail_by_timeout(std::size_t host, Failed failure, Clock::time_point now) {
        if (const std::string errors = processes_[host]->last_errors(); !errors.empty())
            failure.message += " (" + errors + ")";
        fail(host, std::move(failure), is_responsive(hosts_[host], now) ? kStopGrace : Clock::duration());
    }

    static bool is_responsive(const HostStatus& host, Clock::time_point now) {
        return host.state != HostState::kConnecting && now - host.heard < kSilentAfter;
    }

    void fail(std::size_t host, Failed failure, Clock::duration grace) {
        HostStatus& status = hosts_[host];
        introductions_.left(host);
        if (processes_[host]) processes_[host]->end(Clock::now() + grace);
        if (status.state == HostState::kDone)
            report_.warning(status.name + " stopped serving: " + failure.message);
        if (status.finished()) return;
        status.failure = std::move(failure);
        status.state = HostState::kFailed;
        report_.host_finished(status, Clock::now());
    }

    void exchange(std::size_t host) {
        LauncherProcess& process = *processes_[host];
        HostStatus& status = hosts_[host];
        for (const std::string& line : process.exchange()) {
            std::optional<Reply> reply;
            try {
                reply = decode_reply(line);
            } catch (const Error& error) {
                fail(host, {error.code(), error.what()}, kStopGrace);
            }
            if (!reply || status.state == HostState::kFailed) continue;
            status.heard = Clock::now();
            std::visit([this, host](const auto& message) { this->handle(host, message); }, *reply);
        }
        if (!process.exit_code()) return;
        introductions_.left(host);
        if (!status.finished() && status.state != HostState::kQueued)
            fail(host,
                 options_.launcher.explain_exit(*process.exit_code(), !status.launching(),
                                                process.last_errors()),
                 {});
    }

    void handle(std::size_t, const Heartbeat&) {}

    void handle(std::size_t host, const NeedsProgram&) {
        hosts_[host].enter(HostState::kInstalling, Clock::now());
        waiting_.emplace_back(host, Awaited::kProgramId);
    }

    void handle(std::size_t host, const NeedsArchive&) {
        if (!options_.dry_run) {
            waiting_.emplace_back(host, Awaited::kArchive);
            return;
        }
        handle(host, Done{Outcome::kNotInstalled, {}, 0, {}});
        processes_[host]->end(Clock::now() + kStopGrace);
    }

    void handle(std::size_t host, const Hello& hello) {
        hosts_[host].enter(HostState::kConnected, Clock::now());
        processes_[host]->forget_errors();  // those of the login do not explain a later failure
        processes_[host]->send(hello.revision >= kAgentRevision
                                   ? origin_.setup_message()
                                   : shared_bytes(encode_request(old_agents_[host].start(origin_.setup()))));
        waiting_.emplace_back(host, Awaited::kContent);
    }

    void handle(std::size_t host, const NeedsIndex&) {
        hosts_[host].enter(HostState::kConnected, Clock::now());
        waiting_.emplace_back(host, Awaited::kIndexedContent);
    }

    void handle(std::size_t host, const Ready& ready) {
        if (ready.addresses.empty()) return;
        HostStatus& status = hosts_[host];
        const auto now = Clock::now();
        if (!status.finished()) status.update({Progress::Step::kDownloading, 0, 0, 0, 0, {}}, now);
        introductions_.left(host);  // in case it has started over
        introduce(host, introductions_.join(host, ready.addresses, origin_.addresses_for(ready),
                                            status.finished(), now));
        report_.host_ready(status, ready.addresses.front(), now);
    }

    void handle(std::size_t host, const Progress& progress) {
        HostStatus& status = hosts_[host];
        if (status.finished()) return;
        const auto now = Clock::now();
        status.update(progress, now);
        any_progressed_ = std::max(any_progressed_, status.progressed);
        if (status.state != HostState::kDownloading) return;
        Introductions::Help help = introductions_.help(host, progress, status.progressed, now);
        introduce(host, std::move(help.for_host));
        origin_.dial(help.for_origin);
    }

    void handle(std::size_t host, const Warning& warning) {
        report_.warning(hosts_[host].name + ": " + warning.message);
    }

    void handle(std::size_t host, const Done& done) {
        HostStatus& status = hosts_[host];
        if (const auto old = old_agents_.find(host); old != old_agents_.end() && old->second.finish(done)) {
            processes_[host]->end(Clock::now() + kStopGrace);
            return status.enter(HostState::kQueued, Clock::now());
        }
        status.done = done;
        any_progressed_ = Clock::now();
        status.enter(HostState::kDone, any_progressed_);
        introductions_.finished(host);
        report_.host_finished(status, any_progressed_);
    }

    void handle(std::size_t host, const Failed& failed) { fail(host, failed, kStopGrace); }

    void introduce(std::size_t host, std::vector<Endpoint> peers) {
        if (!peers.empty()) processes_[host]->send(shared_bytes(encode_request(Peers{std::move(peers)})));
    }

    /// Returns when all launchers have exited.
    void end_agents(Clock::duration grace) {
        report_.clear();
        origin_.cancel();
        std::set<std::size_t> running;
        for (std::size_t host = 0; host < launched_; ++host) {
            if (!processes_[host] || processes_[host]->exit_code()) continue;
            const auto now = Clock::now();
            processes_[host]->end(is_responsive(hosts_[host], now) ? now + grace : now);
            running.insert(host);
        }
        for (;;) {
            const std::vector<std::size_t> ready = poller_.ready();
            std::erase_if(running, [&](std::size_t host) {
                LauncherProcess& process = *processes_[host];
                const bool has_work = !process.exit_wakes_poller() || std::ranges::count(ready, host) > 0;
                if (has_work && hosts_[host].finished())
                    exchange(host);  // it may warn that it cannot remove its staging directory
                else if (has_work)
                    process.exchange();
                process.enforce_deadline(Clock::now());
                return process.exit_code().has_value();
            });
            if (running.empty()) return;
            wake_.take();
            wake_.wait_for(kTick, poller_.file_descriptor());
        }
    }

    void warn_about_old_agents() {
        std::vector<std::string> all;
        std::vector<std::string> keeping;
        for (const auto& [host, agent] : old_agents_) {
            if (hosts_[host].state != HostState::kDone) continue;
            all.push_back(hosts_[host].name);
            if (agent.keeps_old()) keeping.push_back(hosts_[host].name);
        }
        if (!all.empty())
            report_.warning(compress_hosts(all) +
                            ": shoal is too old to set permissions and times, or to leave files in place: "
                            "upgrade it, or add --install");
        if (!keeping.empty())
            report_.warning(
                fmt::format("{}: the old version may hold files of the host, so it was kept as {}.old",
                            compress_hosts(keeping), job_.facts.name));
    }

    void throw_failures() const {
        std::vector<std::string> names;
        std::set<ExitCode> codes;
        for (const HostStatus& host : hosts_) {
            if (host.state != HostState::kFailed) continue;
            names.push_back(host.name);
            codes.insert(host.failure.code);
        }
        if (names.empty()) return;
        throw Error(codes.size() == 1 ? *codes.begin() : ExitCode::kFailed,
                    fmt::format("{} of {} failed", names.size(), count_of(hosts_.size(), "host")),
                    compress_hosts(names), "correct the errors above, then run the same command again");
    }

    const PushOptions& options_;
    Job& job_;
    PushReport report_;
    WakeEvent wake_;
    Poller poller_;
    Origin origin_;
    Introductions introductions_{std::random_device()()};
    std::vector<HostStatus> hosts_;
    std::vector<std::unique_ptr<LauncherProcess>> processes_;  ///< null unless it was started
    std::size_t launched_ = 0;
    std::map<std::size_t, OldAgent> old_agents_;
    std::vector<std::pair<std::size_t, Awaited>> waiting_;
    const SharedBytes heartbeat_ = shared_bytes(encode_request(Heartbeat{}));
    Installer installer_{wake_};
    Clock::time_point any_progressed_{};
    Clock::time_point next_tick_{};
    Clock::time_point next_heartbeat_{};
};

}  // namespace

void run_push(const PushOptions& options, PushReport::Style style, Job& job) {
    require_open_files(options.hosts.size());
    Push(options, style, job).run();
}

}  // namespace shoal::client::push
