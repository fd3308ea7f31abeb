#include "tracker/service.hpp"

#include <malloc.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <ctime>
#include <filesystem>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/fleet/watched_fleet.hpp"
#include "common/http/certificate.hpp"
#include "common/http/server.hpp"
#include "common/metrics/page.hpp"
#include "common/posix/open_files.hpp"
#include "common/posix/reload_signal.hpp"
#include "common/posix/service_notifier.hpp"
#include "common/posix/stop_signal.hpp"
#include "tracker/access/access_control.hpp"
#include "tracker/channels/channel_feed.hpp"
#include "tracker/channels/channels.hpp"
#include "tracker/config.hpp"
#include "tracker/desk/announce_desk.hpp"
#include "tracker/options.hpp"
#include "tracker/shared/redis_address.hpp"
#include "tracker/shared/redis_leases.hpp"
#include "tracker/sharing.hpp"
#include "tracker/store/journal.hpp"
#include "tracker/store/lease_table.hpp"
#include "tracker/store/sqlite_store.hpp"
#include "tracker/swarm/swarm_table.hpp"
#include "tracker/udp/udp_responder.hpp"
#include "tracker/udp/udp_server.hpp"
#include "tracker/web/api.hpp"
#include "tracker/web/fleet_gate.hpp"
#include "tracker/web/routes.hpp"
#include "tracker/web/vitals.hpp"

namespace shoal::tracker {
namespace {

constexpr unsigned kTicksASecond = 4;
constexpr auto kTick = std::chrono::milliseconds(1000 / kTicksASecond);

/// Wall time at the start plus steady time since: a clock that is set must not expire a fleet.
class Clock {
  public:
    [[nodiscard]] std::chrono::nanoseconds since_1970() const {
        return wall_.time_since_epoch() + steady() - start_;
    }
    [[nodiscard]] UnixSeconds now() const {
        return static_cast<UnixSeconds>(
            std::chrono::duration_cast<std::chrono::seconds>(since_1970()).count());
    }

  private:
    /// As of the system's last tick, some milliseconds ago. An announce asks more than once, and the exact
    /// time is dear on a virtual machine.
    static std::chrono::nanoseconds steady() {
        timespec time{};
        ::clock_gettime(CLOCK_MONOTONIC_COARSE, &time);
        return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
    }

    std::chrono::system_clock::time_point wall_ = std::chrono::system_clock::now();
    std::chrono::nanoseconds start_ = steady();
};

std::uint64_t random_bits() {
    thread_local std::mt19937_64 generator{std::random_device{}()};
    return generator();
}

/// For the status pages; each pointer is set before the first request.
struct Parts {
    const Routes* routes = nullptr;
    const http::Server* server = nullptr;
    const UdpResponder* responder = nullptr;
    Journal* journal = nullptr;  ///< none with --db :memory:
    Sharing* sharing = nullptr;  ///< none without --shared

    /// True when every change so far is on the disk, or where there is no store.
    [[nodiscard]] bool persist() const { return journal == nullptr || journal->flush(); }
    [[nodiscard]] Vitals vitals(const SwarmTable& swarms, UnixSeconds started) const;
};

Vitals Parts::vitals(const SwarmTable& swarms, UnixSeconds started) const {
    Vitals vitals;
    vitals.started = started;
    vitals.totals = swarms.totals();
    const HttpCounters& http = routes->counters();
    vitals.http_announces = http.announces;
    vitals.http_scrapes = http.scrapes;
    vitals.http_failures = http.failures;
    vitals.http_reasons = http.reasons.all();
    vitals.http_announce_times = http.announce_times.counts();
    const http::ServerCounters connections = server->counters();
    vitals.http_requests = connections.requests;
    vitals.connections = connections.open_connections;
    vitals.connections_accepted = connections.accepted;
    vitals.connections_refused = connections.refused;
    const UdpCounters& udp = responder->counters();
    vitals.udp_connects = udp.connects;
    vitals.udp_announces = udp.announces;
    vitals.udp_scrapes = udp.scrapes;
    vitals.udp_errors = udp.errors;
    vitals.udp_reasons = udp.reasons.all();
    vitals.udp_announce_times = udp.announce_times.counts();
    vitals.persistent = journal != nullptr;
    if (journal != nullptr) {
        const JournalState state = journal->state();
        vitals.store_healthy = state.healthy && !state.file_lost;
        vitals.store_file_lost = state.file_lost;
        vitals.store_transactions = state.transactions;
        vitals.store_records = state.records;
        vitals.store_failures = state.failures;
        vitals.store_written_at = state.written_at;
    }
    if (sharing != nullptr) sharing->add_to(vitals);
    if (const auto certificate = server->certificate()) vitals.certificate_expires = certificate->end;
    vitals.resident_bytes = metrics::resident_bytes();
    return vitals;
}

/// What one database keeps.
class AllChanges final : public ChangeSource {
  public:
    AllChanges(SwarmTable& swarms, ChannelFeed& channels) : swarms_(swarms), channels_(channels) {}

    void take_changes(Changes& changes) override {
        swarms_.take_changes(changes);
        channels_.take_changes(changes);
    }

  private:
    SwarmTable& swarms_;
    ChannelFeed& channels_;
};

/// One that is damaged stays in the file, for who can mend it.
void load_channels(SqliteStore& store, Channels& channels) {
    const auto restore = [&](const std::string& name, const auto& record) {
        try {
            channels.table.restore(record);
        } catch (const Error& failure) {
            log::error("a channel cannot be restored", {{"channel", name}, {"error", failure.what()}});
        }
    };
    store.load_channels([&](const ChannelRecord& record) { restore(record.name, record); },
                        [&](const ReleaseRecord& record) { restore(record.channel, record); });
    store.load_reports([&](const ReportRecord& record) {
        try {
            if (ReportSource* const source = channels.reports_of(record.kind)) source->restore(record);
        } catch (const Error& failure) {
            log::error("a report cannot be restored", {{"id", record.id}, {"error", failure.what()}});
        }
    });
    store.load_events(ChannelLog::kMost, [&](const EventRecord& record) { channels.log.restore(record); });
}

void load(Store& store, SwarmTable& swarms, AccessControl& access, UnixSeconds now, UnixSeconds max_age) {
    const auto start = std::chrono::steady_clock::now();
    store.load(
        now, max_age,
        [&](const SwarmRecord& record) {
            swarms.restore(record);
            if (record.registered) access.allow(record.info_hash);
        },
        [&](const PeerRecord& record) { swarms.restore(record, now); });
    swarms.finish_restore();
    const SwarmTotals totals = swarms.totals();
    const auto took =
        std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - start);
    log::info("swarms restored", {{"swarms", std::to_string(totals.swarms)},
                                  {"peers", std::to_string(totals.seeds + totals.leechers)},
                                  {"milliseconds", std::to_string(took.count())}});
}

/// An empty list is no mistake of form, and yet rarely what was meant.
void warn_of_empty_lists(const Config& config, const ListCounts& counts) {
    if (counts.allowed == 0)
        log::warning("the allow list is empty: only torrents registered through the API are served",
                     {{"file", config.allow_list->native()}});
    if (counts.keys == 0)
        log::warning("the key file is empty: every announce is refused",
                     {{"file", config.key_file->native()}});
    if (counts.tokens == 0)
        log::warning("the token file is empty: publishing requires the admin token",
                     {{"file", config.token_file->native()}});
}

void report_files(std::string_view message, const Config& config, const AccessControl& access,
                  const std::optional<http::CertificateValidity>& certificate) {
    const ListCounts counts = access.counts();
    const auto entries = [](const auto& count) {
        return count ? std::to_string(*count) : std::string("none");
    };
    log::info(message, {{"allow_list", entries(counts.allowed)},
                        {"keys", entries(counts.keys)},
                        {"certificate_until", certificate ? http::utc_text(certificate->end) : "none"},
                        {"tokens", entries(counts.tokens)}});
    warn_of_empty_lists(config, counts);
}

void reload(const Config& config, AccessControl& access, http::Server& server) {
    try {
        access.reload();
        server.reload_tls();
        report_files("lists and certificate read again", config, access, server.certificate());
    } catch (const Error& failure) {
        log::error("reload failed, keeping the previous settings", {{"error", failure.what()}});
    }
}

RedisAddress shared_address(const Config& config) {
    RedisAddress address = RedisAddress::parse(*config.shared);
    if (config.shared_ca) address.tls->ca_file = config.shared_ca->string();
    return address;
}

std::unique_ptr<Leases> make_leases(const Config& config) {
    if (config.shared) return std::make_unique<RedisLeases>(shared_address(config));
    return std::make_unique<LeaseTable>();
}

/// Both are bound and not yet started.
struct Servers {
    std::unique_ptr<http::Server> http;
    std::unique_ptr<UdpServer> udp;  ///< without a socket under --no-udp
};

/// Binds HTTP and UDP to the same ports. For port 0 that is one which is free for both.
/// Throws Error (kFailed) that names the address which is taken.
Servers bind_servers(const Config& config, const http::ServerOptions& options,
                     const http::Handler& on_request, const DatagramHandler& on_datagram) {
    // The kernel chooses a port for TCP at random, and does not look whether UDP has it.
    constexpr int kMostTries = 100;
    const bool kernel_chooses =
        std::ranges::any_of(options.listen, [](const Endpoint& endpoint) { return endpoint.port == 0; });
    for (int tries = 1;; ++tries) {
        Servers servers;
        servers.http = std::make_unique<http::Server>(options, on_request);
        try {
            servers.udp = std::make_unique<UdpServer>(
                config.no_udp ? std::vector<Endpoint>{} : servers.http->addresses(), threads_of(config),
                on_datagram);
            return servers;
        } catch (const Error& failure) {
            if (!kernel_chooses || failure.error_number() != EADDRINUSE || tries == kMostTries) throw;
        }
    }
}

/// Warns in the log of a certificate that clients refuse, or soon will: once for each certificate and state.
class CertificateWatch {
  public:
    explicit CertificateWatch(std::filesystem::path file) : file_(std::move(file)) {}

    /// @param validity  of the certificate in use
    /// @param now       Unix seconds of the wall clock
    void look(const http::CertificateValidity& validity, std::int64_t now);

  private:
    std::filesystem::path file_;
    std::optional<http::CertificateValidity> seen_;
    http::CertificateState state_ = http::CertificateState::kGood;
};

std::string_view text_of(http::CertificateState state) {
    if (state == http::CertificateState::kExpired)
        return "the TLS certificate has expired, clients refuse it";
    if (state == http::CertificateState::kExpiresSoon) return "the TLS certificate expires soon";
    return "the TLS certificate is not valid yet, clients refuse it";
}

void CertificateWatch::look(const http::CertificateValidity& validity, std::int64_t now) {
    const http::CertificateState state = state_of(validity, now);
    if (seen_ == validity && state == state_) return;
    seen_ = validity;
    state_ = state;
    if (state == http::CertificateState::kGood) return;
    log::warning(text_of(state), {{"file", file_.native()},
                                  {"valid_from", http::utc_text(validity.begin)},
                                  {"valid_until", http::utc_text(validity.end)}});
}

}  // namespace

void check_service(const Config& config) {
    check_values(config);
    swarm_options_of(config);
    tracker_id_of(config);
    const AccessControl access(access_options_of(config));
    const fleet::WatchedFleet fleet(config.fleet.value_or(""));
    warn_of_empty_lists(config, access.counts());
    if (const auto certificate = http::check(server_options_of(config)))
        CertificateWatch(*config.tls_certificate).look(*certificate, std::time(nullptr));
}

void run_service(const Config& config) {
    // glibc raises this bound whenever a large block is freed, and then keeps the batches of a herd for ever.
    constexpr int kLargeBlock = 256 * 1024;
    ::mallopt(M_MMAP_THRESHOLD, kLargeBlock);
    allow_many_open_files();
    const StopSignal stop;
    ReloadSignal hang_up;
    const Clock clock;
    const auto now = [&clock] { return clock.now(); };
    const bool persistent = config.database != ":memory:";

    check_values(config);
    SwarmOptions swarm_options = swarm_options_of(config);
    while (config.shared && swarm_options.tracker == 0) swarm_options.tracker = random_bits();
    SwarmTable swarms(swarm_options, random_bits);
    Channels channels;
    channels.rollouts.use_clock(
        [&clock] { return std::chrono::duration<double>(clock.since_1970()).count(); });
    ChannelFeed feed(channels);
    AllChanges changes(swarms, feed);
    AccessControl access(access_options_of(config));

    // The status pages tell about parts that are made after them.
    Parts parts;
    const auto vitals = [&, started = clock.now()] { return parts.vitals(swarms, started); };
    const std::unique_ptr<Leases> leases = make_leases(config);
    Api api(swarms, access, channels, *leases, config.admin_token, now, vitals,
            [&parts] { return parts.persist(); });
    AnnounceDesk desk(swarms, access, now);
    fleet::WatchedFleet fleet(config.fleet.value_or(""));
    FleetGate gate(fleet, access, api, own_token_file_of(config));
    Routes routes(desk, api, gate, tracker_id_of(config));
    parts.routes = &routes;
    http::ServerOptions server_options = server_options_of(config);
    server_options.body_limit_of = [&api](const http::Request& request) { return api.body_limit(request); };
    server_options.optional_tls = [&gate] { return gate.tls_identity(); };
    server_options.on_refusal = [&api](const http::Request& request, http::Response& response) {
        api.refuse(request, response);
    };
    UdpResponder responder(desk, now, {random_bits(), random_bits()});
    parts.responder = &responder;
    const Servers servers = bind_servers(
        config, server_options,
        [&routes](const http::Request& request, http::Response& response) {
            routes.handle(request, response);
        },
        [&responder](std::span<Datagram> batch) { responder.respond(batch); });
    http::Server& server = *servers.http;
    UdpServer& udp = *servers.udp;
    parts.server = &server;

    std::unique_ptr<SqliteStore> store;
    std::unique_ptr<Journal> journal;
    if (persistent) {
        store = std::make_unique<SqliteStore>(config.database, [&](const std::string& mark) {
            return fleet.claim(mark, config.database, "move the database away to start empty");
        });
        load(*store, swarms, access, clock.now(), peer_lifetime(swarm_options.interval));
        load_channels(*store, channels);
        journal = std::make_unique<Journal>(changes, *store, now);
        parts.journal = journal.get();
        // A host reports only once that it leaves. Many may leave together, so no request waits for the disk.
        const auto flush = [&parts] { parts.journal->start_flush(); };
        channels.hosts.on_forgotten(flush);
        channels.followers.on_forgotten(flush);
        journal->start();
    }
    std::unique_ptr<Sharing> sharing;
    if (config.shared) {
        const Sharing::Tables tables{swarms, access, feed,
                                     [&api](const std::string& name) { api.tell_channel(name); }};
        const auto claim = [&fleet](const std::string& mark) {
            return fleet.claim(mark, "its data", "name an empty database in --shared");
        };
        sharing =
            std::make_unique<Sharing>(shared_address(config), swarm_options.tracker, tables, now, claim);
        sharing->start(config.shared_optional);
        parts.sharing = sharing.get();
    }
    gate.refresh();
    server.start();
    udp.start();
    for (const Endpoint& address : server.addresses())
        log::info("listening", {{"address", address.to_string()}});

    if (access.is_closed()) log::info("closed to outsiders", {{"fleet", fleet.path().string()}});
    if (config.allow_list || config.key_file || config.tls_certificate)
        report_files("lists and certificate read", config, access, server.certificate());
    CertificateWatch certificates(config.tls_certificate.value_or(std::filesystem::path()));
    const auto look_at_certificate = [&server, &certificates] {
        if (const auto certificate = server.certificate())
            certificates.look(*certificate, std::time(nullptr));
    };
    look_at_certificate();

    const ServiceNotifier manager = ServiceNotifier::of_environment();
    manager.send("READY=1");

    for (unsigned tick = 1; !fleet.is_replaced() && !stop.wait_for(kTick); ++tick) {
        swarms.sweep(clock.now());
        if (tick % kTicksASecond != 0) continue;
        const bool hung_up = hang_up.take();
        gate.refresh(hung_up);
        if (hung_up) reload(config, access, server);
        look_at_certificate();
        if (tick % (kTicksASecond * 60) == 0) {
            channels.hosts.expire(clock.now());
            channels.followers.expire(clock.now());
            channels.watchers.expire(clock.now());
            // Without a database nobody takes what is to be written: it would grow for ever.
            if (Changes unwanted; !journal) changes.take_changes(unwanted);
        }
        api.remove_unused_releases();
        api.publish();
    }

    log::info("stopping");
    manager.send("STOPPING=1");
    udp.stop();
    server.stop();
    if (sharing) sharing->stop();
    const bool written = !journal || journal->stop();
    log::info("stopped");
    if (!written)
        throw Error(ExitCode::kFileSystem, config.database, "the last changes could not be written",
                    journal->state().error);
    if (fleet.is_replaced())
        throw Error(ExitCode::kUsage, fleet.path().string(), "it is now the file of another fleet",
                    "restore the former file, or move the database away; then start the tracker again");
}

}  // namespace shoal::tracker
