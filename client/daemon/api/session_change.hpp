#pragma once

#include "client/daemon/api/session_view.hpp"
#include "client/daemon/api/torrent_view.hpp"

namespace shoal::daemon {

/// A setting of the session that the RPC can change.
struct SessionSetting {
    const char* key;       ///< in the stored SessionRecord
    const char* rpc_name;  ///< in session-get and session-set
    int min = 0;           ///< the range of a setting of type int
    int max = 0;
};

/// The table of these settings. Calls `visit(SessionSetting, member of SessionChange, member of SessionView)`
/// for each. A std::uint64_t is a rate, a double a ratio, and a string an absolute path.
template <typename Visit>
void visit_session_settings(Visit visit) {
    using S = SessionSetting;
    using C = SessionChange;
    using V = SessionView;
    constexpr int kLastMinute = 24 * 60 - 1;
    visit(S{"download_folder", "download-dir"}, &C::download_folder, &V::download_folder);
    visit(S{"limited_down", "speed-limit-down-enabled"}, &C::limited_down, &V::limited_down);
    visit(S{"limited_up", "speed-limit-up-enabled"}, &C::limited_up, &V::limited_up);
    visit(S{"limit_down", "speed-limit-down"}, &C::limit_down, &V::limit_down);
    visit(S{"limit_up", "speed-limit-up"}, &C::limit_up, &V::limit_up);
    visit(S{"alternative", "alt-speed-enabled"}, &C::alternative, &V::alternative);
    visit(S{"alternative_scheduled", "alt-speed-time-enabled"}, &C::alternative_scheduled,
          &V::alternative_scheduled);
    visit(S{"alternative_down", "alt-speed-down"}, &C::alternative_down, &V::alternative_down);
    visit(S{"alternative_up", "alt-speed-up"}, &C::alternative_up, &V::alternative_up);
    visit(S{"alternative_begin", "alt-speed-time-begin", 0, kLastMinute}, &C::alternative_begin,
          &V::alternative_begin);
    visit(S{"alternative_end", "alt-speed-time-end", 0, kLastMinute}, &C::alternative_end,
          &V::alternative_end);
    visit(S{"alternative_days", "alt-speed-time-day", 0, 127}, &C::alternative_days, &V::alternative_days);
    visit(S{"ratio_limited", "seedRatioLimited"}, &C::ratio_limited, &V::ratio_limited);
    visit(S{"ratio_limit", "seedRatioLimit"}, &C::ratio_limit, &V::ratio_limit);
    visit(S{"idle_limited", "idle-seeding-limit-enabled"}, &C::idle_limited, &V::idle_limited);
    visit(S{"idle_minutes", "idle-seeding-limit", 0, kMostMinutes}, &C::idle_minutes, &V::idle_minutes);
    visit(S{"start_added", "start-added-torrents"}, &C::start_added, &V::start_added);
    visit(S{"peer_limit", "peer-limit-global", 1, kMostPeers}, &C::peer_limit, &V::peer_limit);
    visit(S{"peer_limit_per_torrent", "peer-limit-per-torrent", 1, kMostPeers}, &C::peer_limit_per_torrent,
          &V::peer_limit_per_torrent);
}

inline void apply(const SessionChange& change, SessionView& session) {
    visit_session_settings([&](const SessionSetting&, auto in_change, auto in_session) {
        if (change.*in_change) session.*in_session = *(change.*in_change);
    });
}

/// What both together change; `later` wins.
inline void merge(const SessionChange& later, SessionChange& into) {
    visit_session_settings([&](const SessionSetting&, auto member, auto) {
        if (later.*member) into.*member = later.*member;
    });
}

}  // namespace shoal::daemon
