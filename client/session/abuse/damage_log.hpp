#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <libtorrent/info_hash.hpp>
#include <libtorrent/torrent_handle.hpp>

#include "client/swarm/events.hpp"
#include "common/base/mutex.hpp"

namespace shoal::client {

struct DamagedPiece {
    libtorrent::torrent_handle torrent;
    std::uint32_t piece = 0;
    std::vector<PieceRejected::Sender> senders{};  ///< of a piece that arrived damaged
    std::string path{};                            ///< of one that is damaged in this host's files
};

/// The checksums of a torrent, or of the one from which a stripe takes every `step`th piece.
struct TorrentChecksums {
    std::shared_ptr<PieceChecksums> all;  ///< null if it has none
    int first = 0;
    int step = 1;

    [[nodiscard]] std::size_t index_of(std::uint32_t piece) const {
        return static_cast<std::size_t>(first + std::int64_t{piece} * step);
    }
};

/// What the DamageWatches of all sessions share with the owner of those sessions.
class DamageLog {
  public:
    void add(DamagedPiece piece);
    std::vector<DamagedPiece> take();

    /// A peer says that this host has sent it the piece damaged.
    void add_report(DamagedPiece piece);
    /// Returns at most one report a second, which limits the reads that peers can cause.
    std::optional<DamagedPiece> take_report(std::chrono::steady_clock::time_point now);

    /// These apply for as long as their owner keeps them, also after the torrent has been dormant.
    void use_checksums(const libtorrent::info_hash_t& torrent,
                       const std::shared_ptr<PieceChecksums>& checksums, int first = 0, int step = 1);
    [[nodiscard]] TorrentChecksums checksums(const libtorrent::info_hash_t& torrent);

  private:
    struct Entry {
        std::weak_ptr<PieceChecksums> all;
        int first = 0;
        int step = 1;
    };

    Mutex mutex_;
    std::vector<DamagedPiece> pieces_ SHOAL_GUARDED_BY(mutex_);
    std::deque<DamagedPiece> reports_ SHOAL_GUARDED_BY(mutex_);
    std::chrono::steady_clock::time_point next_report_ SHOAL_GUARDED_BY(mutex_){};
    std::map<libtorrent::info_hash_t, Entry> checksums_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::client
