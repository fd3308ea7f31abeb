#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "client/swarm/draft_hooks.hpp"
#include "common/net/ip_address.hpp"

namespace shoal::client {

/// Names a torrent within one Swarm; never reused.
using TorrentId = std::uint32_t;

/// What to add to a Swarm. Either `manifest` or `magnet` is set.
struct TorrentSpec {
    std::string label = "torrent";  ///< for messages
    std::string manifest;           ///< the bytes of a .torrent that was checked before
    /// Nothing is downloaded but the metadata until Swarm::approve. Its peers and its choice of files are
    /// left to the owner.
    std::string magnet;
    /// The content lies in folder/NAME, where NAME is `name` or, without it, the manifest's own.
    std::filesystem::path folder;
    std::string name;
    /// Files that are elsewhere below `folder`, by their number among the files, padding left out.
    std::map<std::uint32_t, std::string> paths;
    /// One element a piece: is it known to be good on disk? Empty: nothing is there.
    std::vector<bool> have;
    /// Of pieces that are not good: which of their blocks of 16 KiB may be. The piece's hash tells when the
    /// others are there.
    std::map<std::uint32_t, std::vector<bool>> blocks;
    std::string swarm_state;          ///< of an earlier ResumeDataReady; may be empty
    bool keeps_blocks = true;         ///< the files still have the unfinished pieces that `swarm_state` lists
    std::int64_t seconds_active = 0;  ///< until now, where `swarm_state` does not tell
    std::int64_t seconds_seeding = 0;   ///< of these, since it was complete
    std::vector<std::string> trackers;  ///< beside the manifest's own, all in one tier
    std::vector<Endpoint> peers;        ///< dialled at once
    bool paused = false;                ///< does nothing until Swarm::retry
    bool check = false;                 ///< whatever lies in `folder` is hashed first; `have` is ignored
    bool read_only = false;  ///< the files are only served; an attempt to write to them is a TorrentFailed
    std::vector<std::int8_t> file_choices;  ///< see Swarm::choose_files; empty: all normal
    std::uint64_t limit_down = 0;           ///< see Swarm::limit
    std::uint64_t limit_up = 0;
    int priority = 0;    ///< an origin sends torrents with a higher one first
    int peer_limit = 0;  ///< see Swarm::limit_peers; 0: as many as the network's profile says
    /// Gives `manifest` again, from any thread. With it the torrent may become dormant, see
    /// SessionProfile::dormant_after.
    std::function<std::string()> read_manifest;
    DraftHooks draft;
    bool dormant = false;  ///< it is complete, and may begin so: BecameDormant tells whether it does
};

}  // namespace shoal::client
