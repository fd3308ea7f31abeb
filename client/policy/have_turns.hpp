#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "client/policy/types.hpp"

namespace shoal::policy {

/// Which idle neighbours are told next of the pieces that they have missed: those that have waited longest.
///
/// A piece costs as many packets with sixty neighbours as with fifteen. The clock adds one packet for each
/// block that the host receives. With its acknowledgement that is a hundredth of the link. Telling all
/// neighbours once a second would take half of a link of 100 kbit/s.
///
/// Peers that import into another zone have fewer turns, because the packets of a whole zone share its
/// uplink. That zone needs each piece only once, so most turns come with a piece that is new to this one.
class HaveTurns {
  public:
    /// Neighbours that are told with each piece.
    static constexpr std::size_t kToldAtOnce = 4;
    /// A piece gives a turn to an importer for so many blocks, and at most kMaxImportersAtOnce.
    static constexpr std::size_t kBlocksPerImporter = 32;
    static constexpr std::size_t kMaxImportersAtOnce = 2;
    /// A piece that is new to the zone gives a turn in each other zone for so many blocks, and at least one.
    static constexpr std::size_t kNewBlocksPerImporter = 4;

    void waits(PeerId peer) { waiting_.push_back(peer); }
    /// The same for a peer in another zone that only imports from this host.
    void importer_waits(PeerId peer, ZoneId zone) { importers_.push_back({peer, zone}); }
    /// It was told out of turn, or it left. @return whether it was waiting
    bool forget(PeerId peer) {
        const auto is_peer = [peer](const Importer& importer) { return importer.peer == peer; };
        return std::erase(waiting_, peer) + std::erase_if(importers_, is_peer) != 0;
    }

    void got_block() {
        ++blocks_;
        ++importer_blocks_;
    }
    void got_piece() {
        due_ = kToldAtOnce;
        call_importers(std::min(importer_blocks_ / kBlocksPerImporter, kMaxImportersAtOnce));
        importer_blocks_ %= kBlocksPerImporter;
    }
    /// The piece came from an origin or from another zone.
    void piece_is_new_to_zone(std::size_t blocks) {
        std::map<ZoneId, std::size_t> turns;
        for (Importer& importer : importers_)
            if (++turns[importer.zone] <= std::max<std::size_t>(blocks / kNewBlocksPerImporter, 1))
                importer.due = true;
    }
    /// About once a second. At least one neighbour is due, and from 8 Mbit/s on all sixty are.
    void tick() {
        due_ = std::max<std::size_t>(std::exchange(blocks_, 0), 1);
        call_importers(1);
    }
    /// No further piece is on its way, so waiting saves no packet.
    void all_are_due() { due_ = waiting_.size(); }
    void completed() { call_importers(importers_.size()); }

    /// The next one to be told, who waits no longer. A turn for which nobody waits is lost.
    std::optional<PeerId> take_due() {
        due_ = std::min(due_, waiting_.size());
        if (due_ > 0) {
            --due_;
            const PeerId peer = waiting_.front();
            waiting_.erase(waiting_.begin());
            return peer;
        }
        const auto importer = std::ranges::find_if(importers_, &Importer::due);
        if (importer == importers_.end()) return std::nullopt;
        const PeerId peer = importer->peer;
        importers_.erase(importer);
        return peer;
    }

  private:
    struct Importer {
        PeerId peer = 0;
        ZoneId zone = 0;
        bool due = false;
    };

    void call_importers(std::size_t count) {
        for (std::size_t i = 0; i < std::min(count, importers_.size()); ++i) importers_[i].due = true;
    }

    std::vector<PeerId> waiting_;  ///< longest first
    std::size_t due_ = 0;
    std::size_t blocks_ = 0;           ///< since the last tick
    std::vector<Importer> importers_;  ///< longest first
    std::size_t importer_blocks_ = 0;  ///< that have not given a turn yet
};

}  // namespace shoal::policy
