#include "client/daemon/daemon.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <ctime>
#include <memory>
#include <optional>
#include <random>
#include <system_error>
#include <utility>
#include <variant>

#include "client/channels/follow/channel_followers.hpp"
#include "client/daemon/audits.hpp"
#include "client/daemon/fleet_state.hpp"
#include "client/daemon/loop_queue.hpp"
#include "client/daemon/metrics_page.hpp"
#include "client/daemon/watch_folder.hpp"
#include "client/hooks/hook_facts.hpp"
#include "client/hooks/hook_runner.hpp"
#include "client/metainfo/torrent_source.hpp"
#include "client/mirror/mirror.hpp"
#include "client/swarm/network_options.hpp"
#include "client/swarm/swarm.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/base/time_of_day.hpp"
#include "common/net/url.hpp"
#include "common/posix/machine_name.hpp"
#include "common/posix/poller.hpp"
#include "common/posix/reload_signal.hpp"
#include "common/posix/service_notifier.hpp"
#include "common/posix/stop_signal.hpp"

namespace shoal::daemon {
namespace {

using SteadyTime = std::chrono::steady_clock::time_point;

constexpr std::chrono::seconds kTick{1};
constexpr std::chrono::seconds kLockPatience{5};
constexpr std::chrono::milliseconds kFlushPause{250};
constexpr int kScanEvery = 10;                   // ticks between looks at the whole watch folder
constexpr std::chrono::seconds kStopLimit{20};   // for the last saves
constexpr std::chrono::seconds kPullLimit{60};   // before those; systemd and Kubernetes allow 90 s for both
constexpr std::chrono::seconds kFetchLimit{30};  // for a torrent that is added by URL

std::int64_t system_seconds() {
    return static_cast<std::int64_t>(std::time(nullptr));
}

/// 0 to 1, another one each time and on each machine.
double random_share() {
    static std::mt19937 generator(std::random_device{}());
    return std::uniform_real_distribution<double>()(generator);
}

WeekTime local_week_time() {
    const std::time_t now = std::time(nullptr);
    std::tm local{};
    ::localtime_r(&now, &local);
    return {local.tm_wday, local.tm_hour * 60 + local.tm_min};
}

std::string read_source(const client::FleetAccess& fleet, const std::string& url_or_path) {
    if (!split_url(url_or_path) && !std::filesystem::path(url_or_path).is_absolute())
        throw Error(ExitCode::kUsage, url_or_path,
                    "neither a URL nor an absolute path of the daemon's machine");
    const SteadyTime limit = std::chrono::steady_clock::now() + kFetchLimit;
    client::TorrentSource source = client::load_source(
        url_or_path, fleet.authorizer(), [limit] { return std::chrono::steady_clock::now() > limit; });
    if (source.manifest.empty()) throw Error(ExitCode::kBadTorrent, url_or_path, "not a .torrent");
    return std::move(source.manifest);
}

HookJob hook_job(const std::string& command, std::chrono::milliseconds time_limit,
                 const TorrentNotice& notice) {
    const TorrentView& torrent = notice.torrent;
    const bool done = notice.kind == TorrentNotice::Kind::kDone;
    HookJob job;
    job.event = done ? "done" : "error";
    job.torrent = torrent.number;
    job.command = split_command(command);
    job.time_limit = time_limit;
    HookFacts facts;
    facts.event = job.event;
    facts.name = torrent.name;
    facts.hash = torrent.hash;
    facts.folder = torrent.folder;
    facts.path = notice.content.string();
    facts.size = torrent.size;
    facts.downloaded = torrent.downloaded;
    facts.uploaded = torrent.uploaded;
    facts.id = torrent.number;
    facts.error = torrent.trouble_text;
    job.environment = hook_variables(facts);
    return job;
}

std::string outcome_of(const HookResult& result) {
    if (!result.not_started.empty()) return "not started";
    if (result.timed_out) return "timed out";
    return result.exit_code == 0 ? "ok" : "failed";
}

DaemonOptions with_derived_options(DaemonOptions options) {
    options.engine.session.rpc_session_id = options.control.rules.session_id;
    options.engine.session.fleet_fingerprints =
        std::bind_front(&client::FleetAccess::fingerprints, options.fleet);
    options.engine.is_foreign_tracker = [access = options.fleet](const std::string& url) {
        const auto fleet = access.current();
        return fleet && fleet->announce_url(url).empty();
    };
    return options;
}

}  // namespace

class Daemon::Parts {
  public:
    Parts(DaemonOptions options, std::function<DaemonOptions()> reload)
        : options_(with_derived_options(std::move(options))),
          reload_(std::move(reload)),
          fleet_state_(options_.fleet, options_.state_folder,
                       options_.mirror.is_on() ? options_.mirror.directory : ""),
          store_(options_.state_folder, kLockPatience, [this] { fleet_state_.claim(); }),
          swarm_(client::open_swarm(options_.profile)),
          engine_(*swarm_, store_, options_.engine, system_seconds, local_week_time),
          channels_(engine_, *swarm_, options_.state_folder, machine_name(), random_share, options_.fleet),
          mirror_(open_mirror()),
          control_(options_.control, loop_, engine_, channels_, mirror_.get(), audits_,
                   std::bind_front(read_source, options_.fleet), [this] { return metrics(); }) {
        if (!options_.watch_folder.empty()) watch_.emplace(options_.watch_folder);
        counters_.started_at = system_seconds();
        wake_.add(loop_.file_descriptor());
        for (const int descriptor : engine_.file_descriptors()) wake_.add(descriptor);
        wake_.add(hooks_.file_descriptor());
        wake_.add(audits_.file_descriptor());
        wake_.add(reload_signal_.file_descriptor());
        if (watch_) wake_.add(watch_->file_descriptor());
        for (const int fd : channels_.file_descriptors()) wake_.add(fd);
        if (mirror_)
            for (const int fd : mirror_->cache().file_descriptors()) wake_.add(fd);
    }
    ~Parts() { stop_serving(); }

    void run(const StopSignal& stop) {
        Poller wake_or_stop;  // the signal's descriptor stays readable, so finish_pulls() waits without it
        wake_or_stop.add(wake_.file_descriptor());
        wake_or_stop.add(stop.file_descriptor());
        engine_.load();
        channels_.load();
        if (mirror_) mirror_->start();
        control_.heartbeat({});
        control_.start();
        for (const Endpoint& address : control_.addresses())
            log::info("control port", {{"address", address.to_string()}});
        if (!options_.control.unix_socket.empty())
            log::info("control socket", {{"path", options_.control.unix_socket.string()}});
        notifier_.send("READY=1");
        SteadyTime next_tick = std::chrono::steady_clock::now();
        while (!stop.requested() && !engine_.close_requested() && !options_.must_restart()) {
            next_tick = step(next_tick, wake_or_stop);
        }
        notifier_.send(options_.must_restart() ? "RELOADING=1" : "STOPPING=1");
        log::info("stopping");
        if (mirror_) finish_pulls(next_tick);
        finish();
        if (!mirror_ && !options_.must_restart()) channels_.report_departure();
    }

  private:
    std::unique_ptr<mirror::Mirror> open_mirror() {
        if (!options_.mirror.is_on()) return nullptr;
        return std::make_unique<mirror::Mirror>(
            options_.mirror, *swarm_, std::bind_front(&LoopQueue::run, &loop_),
            [this](const http::Request& request) { return control_.is_direct(request); },
            [this](int socket) { return control_.obeys_user_of(socket); });
    }

    std::vector<AuditItem> audit_items(const std::vector<TorrentNumber>& torrents, bool blobs) {
        std::vector<AuditItem> items =
            mirror_ && blobs ? mirror_->cache().audit_items() : std::vector<AuditItem>();
        for (const TorrentNumber number : torrents) items.push_back(engine_.audit_item(number));
        return items;
    }

    void stop_serving() {
        loop_.close();
        control_.stop();
        if (mirror_) mirror_->stop();
    }

    SteadyTime step(SteadyTime next_tick, const Poller& wake) {
        const bool busy = more_to_join_ || (watch_ && watch_->more());
        SteadyTime until = busy ? std::chrono::steady_clock::now() : next_tick;
        for (const auto& deadline : {hooks_.deadline(), channels_.deadline(), engine_.deadline(),
                                     mirror_ ? mirror_->cache().deadline() : std::nullopt})
            if (deadline) until = std::min(until, *deadline);
        const auto left =
            std::chrono::ceil<std::chrono::milliseconds>(until - std::chrono::steady_clock::now());
        for (const client::Event& event :
             swarm_->wait(std::max(left, std::chrono::milliseconds(0)), wake.file_descriptor())) {
            if (const auto* const item = std::get_if<client::ItemReceived>(&event))
                channels_.take_item(*item);
            if (std::holds_alternative<client::PieceRejected>(event)) ++counters_.damaged_received;
            engine_.handle(event);
            if (mirror_) mirror_->cache().handle(event);
        }
        loop_.drain([this] { engine_.flush_state(); });
        audits_.work();
        more_to_join_ = engine_.join_next();
        if (reload_signal_.take()) reload();
        if (watch_) report(watch_->take_noticed(take_));
        const SteadyTime now = std::chrono::steady_clock::now();
        channels_.work(now);
        if (mirror_) mirror_->limit_upstreams(engine_.limit_down());
        if (mirror_) mirror_->cache().work(now);
        if (now >= next_tick) {
            tick();
            channels_.tick(now);
            next_tick = now + kTick;
        }
        // Thousands of small torrents end a few at a time, and the disk takes as long for one as for all.
        if (now >= next_flush_ && engine_.flush_delivered())
            next_flush_ = std::chrono::steady_clock::now() + kFlushPause;
        run_hooks(now);
        return next_tick;
    }

    void tick() {
        fleet_state_.update();
        engine_.tick();
        if (audits_.is_due(system_seconds(), options_.verify_every))
            audits_.start_scheduled(engine_.torrents());
        counters_.state_failures = engine_.state_failures();
        control_.heartbeat(engine_.state_trouble());
        notifier_.send("WATCHDOG=1");
        if (!watch_ || ticks_++ % kScanEvery != 0) return;
        try {
            report(watch_->take_settled(std::chrono::file_clock::from_sys(time_of_day()), take_));
            watch_complained_ = false;
        } catch (const Error& error) {
            if (!std::exchange(watch_complained_, true))
                log::error("cannot read the watch directory", {{"why", error.what()}});
        }
    }

    void report(const std::vector<WatchResult>& results) {
        for (const WatchResult& result : results) {
            ++(result.refused.empty() ? counters_.watch_added : counters_.watch_refused);
            if (!result.refused.empty())
                log::warning("watched file refused", {{"file", result.name}, {"why", result.refused}});
            if (!result.not_moved.empty())
                log::error("cannot move a processed file out of the watch directory",
                           {{"file", result.name}, {"why", result.not_moved}});
        }
    }

    void run_hooks(SteadyTime now) {
        for (const TorrentNotice& notice : engine_.take_notices()) {
            const bool done = notice.kind == TorrentNotice::Kind::kDone;
            const std::string& command = done ? options_.done_hook : options_.error_hook;
            if (!command.empty()) {
                hooks_.submit(hook_job(command, options_.hook_time_limit, notice), now);
            } else if (done) {
                engine_.hook_ended(notice.torrent.number);
            }
        }
        for (const HookResult& result : hooks_.collect(now)) {
            if (result.event == "done") engine_.hook_ended(result.torrent);
            const std::string outcome = outcome_of(result);
            ++counters_.hooks[{result.event, outcome}];
            log::write(outcome == "ok" ? log::Level::kInfo : log::Level::kError, "hook ended",
                       {{"event", result.event},
                        {"program", result.program},
                        {"result", outcome},
                        {"exit_code", std::to_string(result.exit_code)},
                        {"why", result.not_started},
                        {"output", result.output}});
        }
    }

    void reload() {
        notifier_.send("RELOADING=1");
        try {
            DaemonOptions fresh = reload_();
            fresh.engine.session.rpc_session_id = options_.control.rules.session_id;
            fresh.engine.is_foreign_tracker = options_.engine.is_foreign_tracker;
            engine_.reconfigure(fresh.engine);
            fresh.control.rules.session_id = options_.control.rules.session_id;
            control_.set_rules(fresh.control.rules);
            options_.control.rules = fresh.control.rules;
            options_.watch_replace = fresh.watch_replace;
            options_.metrics_torrents = fresh.metrics_torrents;
            options_.verify_every = fresh.verify_every;
            options_.done_hook = fresh.done_hook;
            options_.error_hook = fresh.error_hook;
            options_.hook_time_limit = fresh.hook_time_limit;
            if (client::network_options(fresh.profile) == client::network_options(options_.profile))
                log::info("configuration reloaded");
            else
                log::error("configuration reloaded in part: the changed network options need a restart");
        } catch (const std::exception& error) {
            log::error("reload failed; keeping the previous configuration", {{"why", error.what()}});
        }
        notifier_.send("READY=1");
    }

    /// podman does not resume a response, and fails if the next blob of its image is refused.
    void finish_pulls(SteadyTime next_tick) {
        mirror_->refuse_new_pulls();
        if (!mirror_->is_busy()) return;
        log::info("waiting for the mirror's running pulls");
        const SteadyTime limit = std::chrono::steady_clock::now() + kPullLimit;
        while (mirror_->is_busy() && std::chrono::steady_clock::now() < limit)
            next_tick = step(next_tick, wake_);
    }

    void finish() {
        // Answers what is being asked, so that a session-close gets its success.
        const SteadyTime limit = std::chrono::steady_clock::now() + kStopLimit;
        loop_.drain([this] { engine_.flush_state(); });
        stop_serving();
        const auto run_until = [this](auto done, SteadyTime deadline) {
            while (!(engine_.*done)() && std::chrono::steady_clock::now() < deadline) {
                for (const client::Event& event : swarm_->wait(std::chrono::milliseconds(100)))
                    engine_.handle(event);
                engine_.continue_saving();
            }
        };
        engine_.pause_downloads();
        run_until(&SwarmEngine::flushed, limit - kStopLimit / 2);  // a hung disk must not prevent the save
        engine_.save_all();
        run_until(&SwarmEngine::saved, limit);
        engine_.end_session();
        engine_.flush_state();
        if (!engine_.saved()) log::error("stopped before all state was saved");
        while (!hooks_.idle() && std::chrono::steady_clock::now() < limit) {
            swarm_->wait(std::chrono::milliseconds(100), hooks_.file_descriptor());
            run_hooks(std::chrono::steady_clock::now());
        }
    }

    std::string metrics() {
        DaemonCounters counters = counters_;
        counters.damaged_stored =
            engine_.damaged_pieces() + (mirror_ ? mirror_->cache().damaged_pieces() : 0);
        client::DiskCounts disk = swarm_->disk_counts();
        counters.piece_hash = std::move(disk.piece_hash);
        counters.disk_write = std::move(disk.write);
        std::error_code error;
        const std::filesystem::space_info space =
            std::filesystem::space(engine_.session().download_folder, error);
        if (!error) counters.free_bytes = space.available;
        return metrics_page(engine_, counters, options_.metrics_torrents) +
               (mirror_ ? mirror_->metrics() : "");
    }

    DaemonOptions options_;
    std::function<DaemonOptions()> reload_;
    ServiceNotifier notifier_ = ServiceNotifier::of_environment();
    ReloadSignal reload_signal_;
    Poller wake_;
    LoopQueue loop_;
    HookRunner hooks_;
    std::optional<WatchFolder> watch_;
    FleetState fleet_state_;
    StateStore store_;
    std::unique_ptr<client::Swarm> swarm_;
    SwarmEngine engine_;
    ChannelFollowers channels_;
    DaemonCounters counters_;
    std::unique_ptr<mirror::Mirror> mirror_;  ///< may be null
    Audits audits_{std::bind_front(&Parts::audit_items, this), std::hash<std::string>()(machine_name())};
    ControlServer control_;
    int ticks_ = 0;
    bool more_to_join_ = false;
    SteadyTime next_flush_;
    bool watch_complained_ = false;
    WatchFolder::Take take_ = [this](const std::string& name, const std::string& content) {
        AddRequest request;
        (name.ends_with(".magnet") ? request.magnet : request.manifest) = content;
        request.replace = options_.watch_replace;
        request.reuse = watch_->older_version(name);
        request.watched = name;
        const AddResult added = engine_.add(request);
        engine_.flush_state();  // before the file is put away
        // Killed between that and putting the file away, we meet it again.
        if (added.duplicate && !added.same_file && !added.merged.any())
            throw Error(ExitCode::kFailed, name, "the daemon already has this torrent",
                        "its ID is " + std::to_string(added.number));
    };
};

Daemon::Daemon(DaemonOptions options, std::function<DaemonOptions()> reload)
    : parts_(std::make_unique<Parts>(std::move(options), std::move(reload))) {}

Daemon::~Daemon() = default;

void Daemon::run(const StopSignal& stop) {
    parts_->run(stop);
}

}  // namespace shoal::daemon
