#include "client/push/origin/push.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "client/push/origin/host_answers.hpp"
#include "client/push/origin/host_timers.hpp"
#include "client/push/origin/launches.hpp"
#include "client/push/origin/packet_loss.hpp"
#include "client/push/origin/peer_connector.hpp"
#include "client/push/relay/broadcasts.hpp"
#include "client/push/source/origin.hpp"
#include "client/push/source/stall_guard.hpp"
#include "common/net/host_list.hpp"
#include "common/posix/open_files.hpp"
#include "common/text/units.hpp"

namespace shoal::client::push {
namespace {

constexpr std::chrono::milliseconds kTick{200};

void require_open_files(std::size_t hosts) {
    constexpr std::size_t kOwn = 256;  // for peers, tunnels and the source
    const std::size_t needed = kOwn + hosts * LauncherProcess::kMinDescriptors;
    allow_many_open_files(std::max(kManyOpenFiles, 2 * needed));
    if (open_files_allowed() < needed)
        throw Error(
            ExitCode::kFailed, count_of(hosts, "host"),
            fmt::format("{} open files are needed, but the limit is {}", needed, open_files_allowed()),
            "raise the hard limit (ulimit -Hn), or push to fewer hosts at a time");
}

void throw_failures(const std::vector<HostStatus>& hosts) {
    std::vector<std::string> names;
    std::set<ExitCode> codes;
    for (const HostStatus& host : hosts) {
        if (host.state != HostState::kFailed) continue;
        names.push_back(host.name);
        codes.insert(host.failure.code);
    }
    if (names.empty()) return;
    throw Error(codes.size() == 1 ? *codes.begin() : ExitCode::kFailed,
                fmt::format("{} of {} failed", names.size(), count_of(hosts.size(), "host")),
                compress_hosts(names), "correct the errors above, then run the same command again");
}

/// The event loop of the origin, which passes the messages of the hosts to its members. A host is its index
/// in `hosts_`. Its connection has the same index, and belongs to `logins_` because it outlives one source.
class Push {
  public:
    Push(const PushOptions& options, PushReport::Style style, Job& job, Logins& logins)
        : options_(options),
          job_(job),
          logins_(logins),
          report_(style, job.facts, Clock::now()),
          origin_(options, job, wake_) {
        for (const Host& host : options.hosts) hosts_.push_back({.name = host.name, .address = host.address});
    }

    void run(bool is_last) {
        try {
            take_over_logins();
            while (!std::ranges::all_of(hosts_, &HostStatus::finished) || waits_for_source()) step();
        } catch (StaleHashes& stale) {
            if (stale.piece) stale.lacking = rejected_by_[*stale.piece];
            end_early(true);
            throw;
        } catch (...) {
            end_early(!is_last && !job_.stop.requested());
            throw;
        }
        end_agents(options_.timeout, !is_last);  // they remove their staging directories
        const std::uint64_t uploaded = origin_.server().uploaded();
        report_.summary(hosts_, uploaded, origin_.server().card_use(), origin_.zone(), Clock::now());
        throw_failures(hosts_);
    }

    [[nodiscard]] const std::vector<HostStatus>& hosts() const { return hosts_; }

  private:
    /// Hosts that fail at once must not hide an error in the source. A host that holds the source itself is
    /// done before the source is hashed.
    [[nodiscard]] bool waits_for_source() const {
        if (content_.is_hashed()) return false;
        return !content_.is_listed() || std::ranges::count(hosts_, HostState::kDone, &HostStatus::state) > 0;
    }

    void take_over_logins() {
        for (const auto& [host, failure] : logins_.unreachable()) {
            launches_.skip(host);
            fail(host, failure, {});
        }
        for (const auto& [host, hello] : logins_.take_idle()) {
            launches_.reuse_login(host);
            handle(host, hello);
        }
    }

    void step() {
        launches_.launch_more();
        const SourceServer::News news = origin_.step(kTick, poller_.file_descriptor());
        for (const std::string& warning : news.warnings) report_.warning(warning);
        for (const auto& [host, result] : news.probes)
            if (!hosts_[host].finished()) connections_[host]->send(shared_bytes(encode_request(result)));
        if (job_.stop.requested())
            throw Error(ExitCode::kInterrupted, job_.facts.name, "interrupted",
                        "run the same command again to resume");
        for (const std::size_t host : poller_.ready())
            if (host != kNoHost) exchange(host);
        launches_.accept_nodes();
        for (std::size_t host = 0; host < hosts_.size(); ++host)
            if (!hosts_[host].awaited.empty())
                refuse(host, answers_.send_awaited(host, hosts_[host], Clock::now()));
        if (std::ranges::all_of(hosts_, &HostStatus::finished)) content_.finish_hashing();
        if (content_.is_hashed()) report_.source_hashed(Clock::now());
        broadcasts_.step(Clock::now());
        peers_.step(news.resumed);
        if (Clock::now() >= next_tick_) tick(Clock::now());
    }

    void tick(Clock::time_point now) {
        next_tick_ = now + kTick;
        timers_.observe({content_.is_reading(), origin_.server().rechecking(), origin_.is_stalled()}, hosts_,
                        now);
        packet_loss_.examine(hosts_, now);
        const bool beat = timers_.heartbeat_is_due(now);
        for (std::size_t host = 0; host < hosts_.size(); ++host) {
            if (!connections_[host]) continue;
            HostConnection& connection = *connections_[host];
            HostStatus& status = hosts_[host];
            // The installation script would take a heartbeat for a part of the archive.
            if (beat && status.state >= HostState::kConnected) connection.send(heartbeat_);
            if (status.state == HostState::kInstalling)
                status.heard = std::max(status.heard, connection.last_write());
            if (!connection.exit_wakes_poller() || timers_.timed_out(status, now)) exchange(host);
            if (const auto failure = timers_.timed_out(status, now)) fail_by_timeout(host, *failure, now);
            connection.enforce_deadline(now);
        }
        const bool hashing = (!content_.is_hashed() &&
                              std::ranges::count(hosts_, HostState::kDownloading, &HostStatus::state) == 0) ||
                             std::ranges::any_of(hosts_, [](const HostStatus& host) {
                                 return std::ranges::count(host.awaited, Awaited::kIndexedContent) > 0;
                             });
        report_.progress(hosts_, hashing ? std::optional(content_.fraction_hashed()) : std::nullopt, now);
    }

    void fail_by_timeout(std::size_t host, Failed failure, Clock::time_point now) {
        if (const std::string errors = connections_[host]->last_errors(); !errors.empty())
            failure.message += " (" + errors + ")";
        const bool responsive = hosts_[host].is_responsive(now);
        if (!responsive) logins_.give_up(host, failure);
        fail(host, std::move(failure), responsive ? kStopGrace : Clock::duration());
    }

    void forget(std::size_t host) {
        peers_.left(host);
        broadcasts_.left(host);
    }

    /// Fails the host and returns true, if there is a reason.
    bool refuse(std::size_t host, const std::optional<Failed>& reason) {
        if (reason) fail(host, *reason, kStopGrace);
        return reason.has_value();
    }

    void fail(std::size_t host, Failed failure, Clock::duration grace) {
        HostStatus& status = hosts_[host];
        forget(host);
        if (connections_[host]) connections_[host]->end(Clock::now() + grace);
        if (status.state == HostState::kDone)
            report_.warning(status.name + " stopped serving: " + failure.message);
        if (status.finished()) return;
        if (status.launching()) logins_.give_up(host, failure);
        status.failure = std::move(failure);
        status.state = HostState::kFailed;
        report_.host_finished(status, Clock::now());
    }

    void exchange(std::size_t host) {
        if (!connections_[host] || connections_[host]->exit_code()) return;
        HostConnection& connection = *connections_[host];
        HostStatus& status = hosts_[host];
        for (const std::string& line : connection.exchange()) {
            std::optional<Reply> reply;
            try {
                reply = decode_reply(line);
            } catch (const Error& error) {
                fail(host, {error.code(), error.what()}, kStopGrace);
            }
            if (!reply || status.state == HostState::kFailed) continue;
            status.heard = Clock::now();
            launches_.note_login(host, status.heard);
            std::visit([this, host](const auto& message) { this->handle(host, message); }, *reply);
        }
        if (!connection.exit_code()) return;
        forget(host);
        if (status.finished()) return;
        launches_.handle_exit(host, *connection.exit_code(), connection.last_errors());
    }

    void handle(std::size_t, const Heartbeat&) {}
    void handle(std::size_t, const FleetResult&) {}
    void handle(std::size_t host, const Rejected& rejected) {
        if (rejected.piece < job_.facts.pieces) rejected_by_[rejected.piece].insert(hosts_[host].name);
        origin_.server().check_piece(rejected.piece);
    }
    void handle(std::size_t host, const Probe& probe) { origin_.server().look_for(host, probe); }

    void handle(std::size_t host, const NeedsProgram& needs) {
        refuse(host, answers_.offer_program(host, hosts_[host], needs.system, Clock::now()));
    }

    void handle(std::size_t host, const NeedsArchive&) {
        if (!hosts_[host].system || refuse(host, launches_.missing_program(host))) return;
        if (!options_.dry_run) return hosts_[host].awaited.push_back(Awaited::kArchive);
        handle(host, Done{Outcome::kNotInstalled, {}, 0, {}});
        connections_[host]->end(Clock::now() + kStopGrace);
    }

    void handle(std::size_t host, const RelayReady& ready) { broadcasts_.handle(host, ready); }
    void handle(std::size_t host, const RelayResult& result) { broadcasts_.handle(host, result); }

    void handle(std::size_t host, const RelayProgress& progress) {
        hosts_[host].progressed = Clock::now();  // a relay that stalls gets another source
        broadcasts_.handle(host, progress);
    }

    void handle(std::size_t host, const TunnelData& data) { peers_.handle(host, hosts_[host], data); }

    void handle(std::size_t host, const Hello& hello) {
        hosts_[host].enter(HostState::kConnected, Clock::now());
        hosts_[host].zone = hello.zone;
        connections_[host]->forget_errors();  // those of the login do not explain a later failure
        answers_.send_setup(host, hosts_[host]);
    }

    void handle(std::size_t host, const NeedsHashes&) {
        if (!content_.is_hashed()) hosts_[host].enter(HostState::kConnected, Clock::now());
        content_.finish_hashing();
    }

    void handle(std::size_t host, const NeedsIndex&) {
        hosts_[host].enter(HostState::kConnected, Clock::now());
        hosts_[host].awaited.push_back(Awaited::kIndexedContent);
    }

    void handle(std::size_t host, const NeedsSample& needs) {
        hosts_[host].enter(HostState::kConnected, Clock::now());
        hosts_[host].sample = needs;
        hosts_[host].awaited.push_back(Awaited::kSample);
    }

    void handle(std::size_t host, const Ready& ready) {
        if (ready.addresses.empty()) return;
        HostStatus& status = hosts_[host];
        const auto now = Clock::now();
        status.zone = ready.zone;
        status.accepts_peers(ready.addresses.front().port, now);
        peers_.join(host, status, ready, now);
        packet_loss_.add_addresses(host, ready);
        report_.host_ready(status, ready.addresses.front(), now);
    }

    void handle(std::size_t host, const Progress& progress) {
        HostStatus& status = hosts_[host];
        if (status.finished()) return;
        const auto now = Clock::now();
        status.update(progress, now);
        timers_.note_progress(status);
        // A host that has all bytes is waiting for their hashes.
        if (status.state != HostState::kDownloading ||
            (!content_.is_hashed() && progress.bytes_done >= job_.facts.bytes))
            return;
        if (peers_.help(host, status, progress, now)) timers_.pass_over(status);
    }

    void handle(std::size_t host, const Warning& warning) {
        report_.warning(hosts_[host].name + ": " + warning.message);
    }

    void handle(std::size_t host, const Done& done) {
        HostStatus& status = hosts_[host];
        const auto now = Clock::now();
        status.done = done;
        status.enter(HostState::kDone, now);
        timers_.note_progress(status);
        peers_.finished(host);
        report_.host_finished(status, now);
    }

    void handle(std::size_t host, const Failed& failed) {
        fail(host, hosts_[host].explain(failed), kStopGrace);
    }

    void end_agents(Clock::duration grace, bool keep) {
        report_.flush();
        content_.cancel();
        peers_.close();
        logins_.end(hosts_, grace, keep, [this](std::size_t host, const Reply& reply) {
            const HostState state = hosts_[host].state;
            if (state == HostState::kFailed) return;
            // A host finishes a delivery that it has begun, and may be unable to remove its staging
            // directory.
            if (const auto* done = std::get_if<Done>(&reply)) handle(host, *done);
            if (const auto* warning = std::get_if<Warning>(&reply)) handle(host, *warning);
            if (const auto* failed = std::get_if<Failed>(&reply); failed && state == HostState::kDone)
                handle(host, *failed);
        });
    }

    void end_early(bool keep) {
        end_agents(kStopGrace, keep);
        report_.partial_summary(hosts_);
    }

    const PushOptions& options_;
    Job& job_;
    Logins& logins_;
    PushReport report_;
    WakeEvent wake_;
    Poller& poller_ = logins_.poller();
    Origin origin_;
    SourceContent& content_ = origin_.content();
    std::vector<HostStatus> hosts_;
    HostConnections& connections_ = logins_.connections();
    Broadcasts broadcasts_{connections_, options_.network.peers_from, wake_};
    PeerConnector peers_{options_, origin_, connections_, poller_, kNoHost, wake_};
    Launches launches_{
        options_,        hosts_,
        connections_,    poller_,
        logins_.steps(), [this](std::size_t host, Failed failure) { fail(host, std::move(failure), {}); }};
    HostAnswers answers_{options_, job_.facts, origin_, connections_, broadcasts_, launches_, wake_};
    HostTimers timers_{{options_.launcher.connect_timeout, options_.timeout}};
    PacketLoss packet_loss_{options_, wake_};
    const SharedBytes heartbeat_ = shared_bytes(encode_request(Heartbeat{}));
    Clock::time_point next_tick_{};
    std::map<std::uint32_t, std::set<std::string>> rejected_by_;  ///< the names of hosts, by piece
};

}  // namespace

std::vector<HostStatus> run_push(const PushOptions& options, PushReport::Style style, Job& job,
                                 Logins& logins, bool is_last) {
    require_open_files(options.hosts.size());
    PushOptions with_tunnels = options;
    if (!options.network.peers_from.empty()) with_tunnels.network.peers_from.push_back(Tunnels::network());
    std::optional<StallGuard> guard;  // it outlives the push, whose destructor waits for reads of the source
    Push push(with_tunnels, style, job, logins);
    std::exception_ptr failure;
    try {
        push.run(is_last);
    } catch (...) {
        failure = std::current_exception();
    }
    guard.emplace(options.create.content, job);
    if (failure) std::rethrow_exception(failure);
    return push.hosts();
}

}  // namespace shoal::client::push
