#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "client/daemon/torrents/rate_schedule.hpp"
#include "client/daemon/torrents/session_state.hpp"

namespace shoal::daemon {

using LocalTime = std::function<WeekTime()>;

/// What only the configuration chooses.
struct EngineOptions {
    SessionView session;               ///< the values at the start, before the control port's changes
    std::vector<RateRule> rate_rules;  ///< by time of day; the first that fits wins
    std::int64_t seed_seconds = 0;     ///< seeding goal; 0: none
    bool keep_old = false;             ///< of every torrent, what it replaces stays beside it
    bool done_hook = false;            ///< somebody is to be told of what is done, see hook_ended()
    std::int64_t save_every = 20;      ///< seconds, for torrents that changed
    webseed::Rules web_seeds;          ///< where they may be asked
    std::size_t fitting = SIZE_MAX;    ///< torrents under way that there are open files for
    std::string boot;                  ///< differs after each start of the machine; empty: not known
    /// Returns whether a closed fleet forbids announces to this URL. May be null.
    std::function<bool(const std::string& url)> is_foreign_tracker;
};

/// The configured settings with the control port's changes applied. Sends the swarm the rate and peer limits
/// that follow from them and from the time of day.
class SessionSettings {
  public:
    SessionSettings(client::Swarm& swarm, SessionState& session_state, LocalTime local_time);

    [[nodiscard]] const EngineOptions& options() const { return options_; }
    [[nodiscard]] const SessionView& view() const { return session_; }
    /// Returns the bytes a second that the session may download at this time; 0 means no limit.
    [[nodiscard]] std::uint64_t limit_down() const { return applied_ ? applied_->first.down : 0; }
    /// Both throw Error if the download directory cannot be created.
    void reconfigure(EngineOptions options);
    void change(const SessionChange& change);
    /// Sends the session's limits if they have changed. Call it once a second.
    void apply_limits();
    /// Sends the limits of a torrent whose settings have changed.
    void apply_limits(const Torrent& torrent);
    /// Sets the limits of a torrent that is about to join.
    void set_limits(client::TorrentSpec& spec, const TorrentSettings& settings) const;

  private:
    client::Swarm& swarm_;
    SessionState& session_state_;
    LocalTime local_time_;
    EngineOptions options_;
    SessionView session_;
    std::optional<std::pair<Rates, int>> applied_;  ///< the rates and the peer limit that the swarm has
};

}  // namespace shoal::daemon
