#include "client/daemon/torrents/session_settings.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "client/daemon/api/session_change.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

/// A limit of 0 stops a direction in the protocol, and means "none" to the swarm.
std::uint64_t effective(bool limited, std::uint64_t limit) {
    return limited ? std::max<std::uint64_t>(1, limit) : 0;
}

}  // namespace

SessionSettings::SessionSettings(client::Swarm& swarm, SessionState& session_state, LocalTime local_time)
    : swarm_(swarm), session_state_(session_state), local_time_(std::move(local_time)) {}

void SessionSettings::reconfigure(EngineOptions options) {
    options_ = std::move(options);
    session_ = options_.session;
    apply(session_state_.changes(), session_);
    std::error_code error;
    fs::create_directories(session_.download_folder, error);
    if (error && session_state_.changes().download_folder) {
        // Chosen by RPC, say on a disk that is not mounted now: no reason not to start.
        log::error("the saved download directory is unusable, using the configured one",
                   {{"folder", session_.download_folder}, {"why", error.message()}});
        session_.download_folder = options_.session.download_folder;
        fs::create_directories(session_.download_folder, error);
    }
    if (error) throw file_error(session_.download_folder, error.value());
    apply_limits();
}

void SessionSettings::change(const SessionChange& change) {
    if (change.download_folder) make_directories(*change.download_folder);
    session_state_.change(change);
    apply(change, session_);
    apply_limits();
}

void SessionSettings::apply_limits() {
    const WeekTime time = local_time_();
    const auto days = static_cast<unsigned>(session_.alternative_days);
    const RateRule alternative{days, session_.alternative_begin, session_.alternative_end, {}};
    Rates rates{effective(session_.limited_down, session_.limit_down),
                effective(session_.limited_up, session_.limit_up)};
    rates = scheduled_rates(options_.rate_rules, time, rates);
    if (session_.alternative || (session_.alternative_scheduled && alternative.covers(time)))
        rates = {effective(true, session_.alternative_down), effective(true, session_.alternative_up)};
    const std::pair limits(rates, session_.peer_limit);
    if (std::exchange(applied_, limits) != limits) swarm_.limit_session(rates.down, rates.up, limits.second);
}

void SessionSettings::apply_limits(const Torrent& torrent) {
    if (!torrent.transfer.is_joined()) return;
    client::TorrentSpec limits;
    set_limits(limits, torrent.record.settings);
    swarm_.limit(torrent.transfer.id(), limits.limit_down, limits.limit_up, limits.priority);
    swarm_.limit_peers(torrent.transfer.id(), limits.peer_limit);
}

void SessionSettings::set_limits(client::TorrentSpec& spec, const TorrentSettings& settings) const {
    spec.limit_down = effective(settings.limited_down, settings.limit_down);
    spec.limit_up = effective(settings.limited_up, settings.limit_up);
    spec.priority = static_cast<int>(settings.priority);
    spec.peer_limit = settings.peer_limit > 0 ? settings.peer_limit : session_.peer_limit_per_torrent;
}

}  // namespace shoal::daemon
