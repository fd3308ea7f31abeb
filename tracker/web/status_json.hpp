#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "tracker/model/id.hpp"
#include "tracker/model/record.hpp"
#include "tracker/swarm/swarm_view.hpp"
#include "tracker/web/vitals.hpp"

/// What the API and the page say, as JSON text.
namespace shoal::tracker {

/// A part of a list.
struct TorrentPage {
    std::size_t total = 0;  ///< that fit the question
    std::size_t offset = 0;
    std::vector<SwarmView> torrents;
};

/// {"torrents": [...], "total": N, "offset": N, "next": N or null}
/// @param details  with the peers that each torrent's progress names
std::string torrents_json(const TorrentPage& page, bool details, UnixSeconds now);

/// One torrent with its peers.
std::string torrent_json(const SwarmView& swarm, const PeerPage& peers, std::size_t offset, UnixSeconds now);

/// Torrents for which the fleet's event has no room.
struct Unlisted {
    std::size_t registered = 0;
    std::size_t others = 0;
};

/// The fleet's event: the program, the operator's torrents, then others.
std::string fleet_json(const std::vector<SwarmView>& torrents, const Unlisted& more, const Vitals& vitals,
                       UnixSeconds now);

/// Counters, and how the store does.
std::string status_json(const Vitals& vitals, UnixSeconds now);

/// The program behind a peer id of the usual form "-TR3000-..." (BEP 20): "Transmission 3.0.0.0"; empty for
/// other forms.
std::string client_name(const PeerId& id);

}  // namespace shoal::tracker
