#include "client/push/origin/push.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <random>
#include <set>
#include <utility>

#include "client/push/origin/launches.hpp"
#include "client/push/origin/old_agent.hpp"
#include "client/push/origin/tls_choice.hpp"
#include "client/push/peers/introductions.hpp"
#include "client/push/peers/tunnels.hpp"
#include "client/push/relay/broadcasts.hpp"
#include "client/push/relay/installer.hpp"
#include "client/push/source/origin.hpp"
#include "client/push/source/stall_guard.hpp"
#include "common/net/host_list.hpp"
#include "common/posix/open_files.hpp"
#include "common/text/units.hpp"

namespace shoal::client::push {
namespace {

constexpr std::chrono::milliseconds kTick{200};
/// A host without data and without a seed has by then tried direct connections in both directions.
constexpr std::chrono::seconds kTunnelAfter{2};
/// The session takes a stall of the source for one of its peers, and offers them nothing for up to so long.
constexpr std::chrono::minutes kMaxPauseAfterStall{1};
/// An agent that has no Setup yet gives up after a minute.
constexpr std::chrono::seconds kMaxHeartbeatGap{15};

void require_open_files(std::size_t hosts) {
    constexpr std::size_t kOwn = 256;  // for peers, tunnels and the source
    const std::size_t needed = kOwn + hosts * LauncherProcess::kDescriptors;
    allow_many_open_files(std::max(kManyOpenFiles, needed));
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

/// The event loop of the origin. A host is its index in `hosts_` and `connections_`.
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
        } catch (const StaleHashes&) {
            end_early(true);
            throw;
        } catch (...) {
            end_early(!is_last && !job_.stop.requested());
            throw;
        }
        end_agents(options_.timeout, !is_last);  // they remove their staging directories
        for (const std::string& warning : old_agent_warnings(hosts_, old_agents_, job_.facts.name))
            report_.warning(warning);
        if (const auto warning = tls_.warning(hosts_)) report_.warning(*warning);
        report_.summary(hosts_, origin_.server().uploaded(), Clock::now());
        throw_failures(hosts_);
    }

  private:
    /// Something that a host has asked for, and that may still be in preparation.
    enum class Awaited { kContent, kHashes, kIndexedContent, kProgramId, kArchive };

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
            launches_.skip(host);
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
        start_second_round();
        std::erase_if(waiting_, [this](const auto& entry) { return try_to_send(entry.first, entry.second); });
        if (std::ranges::all_of(hosts_, &HostStatus::finished)) content_.finish_hashing();
        if (content_.is_hashed()) report_.source_hashed(Clock::now());
        broadcasts_.step(Clock::now());
        tunnels_.step();
        if (news.resumed) introductions_.origin_restarted();
        origin_.dial(introductions_.next_for_origin());
        for (auto& [host, lookup] : ssh_addresses_)
            if (const auto addresses = lookup.take())
                origin_.dial(introductions_.add_addresses(host, *addresses));
        if (Clock::now() >= next_tick_) tick(Clock::now());
    }

    /// The launcher has exited before the host's result.
    void handle_exit(std::size_t host, int code, const std::string& errors) {
        std::erase_if(waiting_, [host](const auto& entry) { return entry.first == host; });
        const auto old = old_agents_.find(host);
        if (old == old_agents_.end() || !old->second.needs_restart())
            return launches_.handle_exit(host, code, errors);
        old->second.restarted();
        launches_.relaunch(host, Clock::now());
        hosts_[host].enter(HostState::kQueued, Clock::now());
    }

    bool try_to_send(std::size_t host, Awaited what) {
        HostStatus& status = hosts_[host];
        if (status.finished()) return true;
        if (what == Awaited::kProgramId || what == Awaited::kArchive) return try_to_install(host, what);
        if (!content_.message()) return false;
        if (what == Awaited::kHashes && !content_.has_draft()) return true;
        const SharedBytes& bytes = what == Awaited::kHashes           ? content_.hashes()
                                   : what == Awaited::kIndexedContent ? content_.indexed_message()
                                   : old_agents_.contains(host)       ? origin_.content_without_draft()
                                                                      : content_.message();
        if (!bytes) return false;
        if (what == Awaited::kContent && old_agents_.contains(host)) {
            if (const auto refusal = old_agents_.at(host).refusal(options_.extra, content_.private_path())) {
                fail(host, *refusal, kStopGrace);
                return true;
            }
        }
        old_agents_.contains(host) ? connections_[host]->send(bytes)
                                   : broadcasts_.send_message(host, bytes, job_.facts.bytes);
        if (status.state == HostState::kConnected) status.enter(HostState::kChecking, Clock::now());
        return true;
    }

    bool try_to_install(std::size_t host, Awaited what) try {
        // The script sends no heartbeats, and the time that the origin takes is not the host's fault.
        hosts_[host].heard = Clock::now();
        if (what == Awaited::kArchive) {
            const RelayPayload* const archive = installer_.archive(systems_.at(host));
            if (archive != nullptr) broadcasts_.send_payload(host, *archive);
            return archive != nullptr;
        }
        const SharedBytes* const id = installer_.program_id(systems_.at(host));
        if (id != nullptr) connections_[host]->send(*id);
        return id != nullptr;
    } catch (const Error&) {
        // Without --install, the other hosts do not depend on the search for an installed copy.
        const auto missing = launches_.missing_program(host);
        if (what != Awaited::kProgramId || !missing) throw;
        fail(host, *missing, kStopGrace);
        return true;
    }

    void tick(Clock::time_point now) {
        next_tick_ = now + kTick;
        if (content_.is_reading()) excused_until_ = std::max(excused_until_, now + options_.timeout);
        if (origin_.is_stalled()) excused_until_ = now + kMaxPauseAfterStall + options_.timeout;
        const bool beat = now >= next_heartbeat_;
        if (beat) next_heartbeat_ = now + std::min<Clock::duration>(options_.timeout / 5, kMaxHeartbeatGap);
        for (std::size_t host = 0; host < hosts_.size(); ++host) {
            if (!connections_[host]) continue;
            HostConnection& connection = *connections_[host];
            HostStatus& status = hosts_[host];
            // The installation script would take a heartbeat for a part of the archive.
            if (beat && status.state >= HostState::kConnected) connection.send(heartbeat_);
            if (status.state == HostState::kInstalling)
                status.heard = std::max(status.heard, connection.last_write());
            if (origin_.server().rechecking() || origin_.is_stalled())
                status.progressed = any_progressed_ = now;
            if (!connection.exit_wakes_poller() || timed_out(status, now)) exchange(host);
            if (const auto failure = timed_out(status, now)) fail_by_timeout(host, *failure, now);
            connection.enforce_deadline(now);
        }
        const bool hashing = (!content_.is_hashed() &&
                              std::ranges::count(hosts_, HostState::kDownloading, &HostStatus::state) == 0) ||
                             std::ranges::any_of(waiting_, [](const auto& entry) {
                                 return entry.second == Awaited::kIndexedContent;
                             });
        report_.progress(hosts_, hashing ? std::optional(content_.fraction_hashed()) : std::nullopt, now);
    }

    [[nodiscard]] std::optional<Failed> timed_out(const HostStatus& host, Clock::time_point now) const {
        if (host.state == HostState::kDownloading && now < excused_until_ &&
            now - host.heard < options_.timeout)
            return std::nullopt;
        return host.timed_out({options_.launcher.connect_timeout, options_.timeout}, any_progressed_, now);
    }

    void fail_by_timeout(std::size_t host, Failed failure, Clock::time_point now) {
        if (const std::string errors = connections_[host]->last_errors(); !errors.empty())
            failure.message += " (" + errors + ")";
        const bool responsive = hosts_[host].is_responsive(now);
        if (!responsive) logins_.give_up(host, failure);
        fail(host, std::move(failure), responsive ? kStopGrace : Clock::duration());
    }

    void forget(std::size_t host) {
        introductions_.left(host);
        broadcasts_.left(host);
        tunnels_.left(host);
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
            std::visit([this, host](const auto& message) { this->handle(host, message); }, *reply);
        }
        if (!connection.exit_code()) return;
        forget(host);
        if (!status.finished()) handle_exit(host, *connection.exit_code(), connection.last_errors());
    }

    void handle(std::size_t, const Heartbeat&) {}
    void handle(std::size_t, const Rejected& rejected) { origin_.server().check_piece(rejected.piece); }
    void handle(std::size_t host, const Probe& probe) { origin_.server().look_for(host, probe); }

    void handle(std::size_t host, const NeedsProgram& needs) {
        if (const auto refusal = installer_.refusal(needs.system))
            return fail(host, launches_.missing_program(host).value_or(*refusal), kStopGrace);
        systems_[host] = needs.system;
        hosts_[host].enter(HostState::kInstalling, Clock::now());
        waiting_.emplace_back(host, Awaited::kProgramId);
    }

    void handle(std::size_t host, const NeedsArchive&) {
        if (!systems_.contains(host)) return;
        if (const auto missing = launches_.missing_program(host)) return fail(host, *missing, kStopGrace);
        if (!options_.dry_run) {
            waiting_.emplace_back(host, Awaited::kArchive);
            return;
        }
        handle(host, Done{Outcome::kNotInstalled, {}, 0, {}});
        connections_[host]->end(Clock::now() + kStopGrace);
    }

    void handle(std::size_t host, const RelayReady& ready) { broadcasts_.handle(host, ready); }
    void handle(std::size_t host, const RelayResult& result) { broadcasts_.handle(host, result); }

    void handle(std::size_t host, const RelayProgress& progress) {
        hosts_[host].progressed = Clock::now();  // a relay that stalls gets another source
        broadcasts_.handle(host, progress);
    }

    void handle(std::size_t host, const TunnelData& data) {
        if (!data.bytes.empty() && !hosts_[host].finished()) has_tunnel_ = hosts_[host].tunnelled = true;
        tunnels_.handle(host, data);
    }

    void handle(std::size_t host, const Hello& hello) {
        hosts_[host].enter(HostState::kConnected, Clock::now());
        connections_[host]->forget_errors();  // those of the login do not explain a later failure
        if (const auto refusal = tls_.add(host, hello.supports_tls, hello.is_public))
            return fail(host, *refusal, kStopGrace);
        hosts_[host].revision = hello.revision;
        if (hello.revision < kRevisionWithRules) old_agents_.try_emplace(host);
        hosts_[host].in_second_round = tls_.waits(host);
        if (!tls_.waits(host)) send_setup(host);
    }

    void start_second_round() {
        if (!tls_.start_second_round(hosts_)) return;
        for (std::size_t host = 0; host < hosts_.size(); ++host) {
            introductions_.left(host);
            hosts_[host].in_second_round = false;
            hosts_[host].had_time_to_share = false;  // no firewall separates the two rounds
            if (!hosts_[host].finished()) send_setup(host);
        }
    }

    void send_setup(std::size_t host) {
        origin_.use_tls(tls_.uses_tls());
        waiting_.emplace_back(host, Awaited::kContent);
        if (const auto old = old_agents_.find(host); old != old_agents_.end())
            return connections_[host]->send(
                shared_bytes(encode_request(old->second.start(setup_without_tunnels()))));
        connections_[host]->send(origin_.setup_message());
        waiting_.emplace_back(host, Awaited::kHashes);
    }

    void handle(std::size_t host, const NeedsHashes&) {
        if (!content_.is_hashed()) hosts_[host].enter(HostState::kConnected, Clock::now());
        content_.finish_hashing();
    }

    [[nodiscard]] Setup setup_without_tunnels() const {
        Setup setup = origin_.setup();
        std::vector<IpNetwork>& networks = setup.network.peers_from;
        if (const auto added = std::ranges::find(networks, Tunnels::network()); added != networks.end())
            networks.erase(added);
        return setup;
    }

    void handle(std::size_t host, const NeedsIndex&) {
        hosts_[host].enter(HostState::kConnected, Clock::now());
        waiting_.emplace_back(host, Awaited::kIndexedContent);
    }

    void handle(std::size_t host, const Ready& ready) {
        if (ready.addresses.empty()) return;
        HostStatus& status = hosts_[host];
        const auto now = Clock::now();
        status.port = ready.addresses.front().port;
        status.ready = now;
        if (!status.finished()) status.update({Progress::Step::kDownloading, 0, 0, 0, 0, {}}, now);
        introductions_.left(host);  // in case it has started over
        ssh_addresses_.erase(host);
        if (!old_agents_.contains(host)) tunnels_.join(host, status.port);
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
        // A host that has all bytes is waiting for their hashes.
        if (status.state != HostState::kDownloading ||
            (!content_.is_hashed() && progress.bytes_done >= job_.facts.bytes))
            return;
        Introductions::Help help = introductions_.help(host, progress, status.progressed, now);
        introduce(host, std::move(help.for_host));
        origin_.dial(help.for_origin);
        // A host behind address translation does not know the address at which the origin reaches it.
        if (!help.for_origin.empty() && progress.downloaded == 0 && options_.launcher.program == "ssh")
            ssh_addresses_[host].start(
                [this, host] { return options_.launcher.ssh_addresses(options_.hosts[host]); }, wake_);
        const bool takes_turns =
            progress.seeds == 0 ? introductions_.origin_is_full() : status.tunnelled || progress.peers == 1;
        if (takes_turns) status.passed_over = any_progressed_;
        // The origin offers each peer only a few pieces at a time, so one tunnel would not fill its link.
        const Clock::time_point cut_off_since = has_tunnel_ ? status.ready : status.progressed;
        if (progress.seeds == 0 && introductions_.is_with_origin(host) && now - cut_off_since >= kTunnelAfter)
            origin_.dial(tunnels_.offer(host));
    }

    void handle(std::size_t host, const Warning& warning) {
        report_.warning(hosts_[host].name + ": " + warning.message);
    }

    void handle(std::size_t host, const Done& done) {
        HostStatus& status = hosts_[host];
        if (const auto old = old_agents_.find(host); old != old_agents_.end() && old->second.finish(done)) {
            connections_[host]->end(Clock::now() + kStopGrace);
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
        if (!peers.empty()) connections_[host]->send(shared_bytes(encode_request(Peers{std::move(peers)})));
    }

    void end_agents(Clock::duration grace, bool keep) {
        report_.flush();
        content_.cancel();
        tunnels_.close();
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
    Introductions introductions_{std::random_device()()};
    std::vector<HostStatus> hosts_;
    HostConnections& connections_ = logins_.connections();
    Broadcasts broadcasts_{connections_, options_.network.peers_from, wake_};
    Tunnels tunnels_{connections_, poller_, kNoHost};
    bool has_tunnel_ = false;
    Launches launches_{
        options_,        hosts_,
        connections_,    poller_,
        logins_.steps(), [this](std::size_t host, Failed failure) { fail(host, std::move(failure), {}); }};
    std::map<std::size_t, BackgroundTask<std::vector<IpAddress>>> ssh_addresses_;
    std::map<std::size_t, OldAgent> old_agents_;
    TlsChoice tls_{options_.network, has_public_address()};
    std::vector<std::pair<std::size_t, Awaited>> waiting_;
    const SharedBytes heartbeat_ = shared_bytes(encode_request(Heartbeat{}));
    Installer installer_{options_.launcher.install_archives, wake_};
    std::map<std::size_t, std::string> systems_;  ///< see NeedsProgram
    Clock::time_point any_progressed_{};
    Clock::time_point excused_until_{};  ///< a slow source is not the fault of a host
    Clock::time_point next_tick_{};
    Clock::time_point next_heartbeat_{};
};

}  // namespace

void run_push(const PushOptions& options, PushReport::Style style, Job& job, Logins& logins, bool is_last) {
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
}

}  // namespace shoal::client::push
