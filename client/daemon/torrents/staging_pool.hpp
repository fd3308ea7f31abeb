#pragma once

#include <memory>
#include <vector>

#include "client/daemon/torrents/join_queue.hpp"
#include "client/daemon/torrents/state_saver.hpp"

namespace shoal::daemon {

/// Opens the staging directories of torrents. After a delivery it keeps each one until the state on disk
/// records the delivery, and then reuses it for a waiting torrent or removes it.
class StagingPool {
  public:
    StagingPool(StateSaver& saver, const JoinQueue& queue);
    ~StagingPool() { remove_spares(); }

    /// Opens the torrent's staging directory unless it is open already.
    void open(Torrent& torrent);
    /// Takes the staging directory of a delivered torrent.
    void retire(Torrent& torrent) { delivered_.push_back(torrent.destination.exchange_staging()); }
    /// The number of retired directories that wait for flush_state(). Each keeps its lock file open.
    [[nodiscard]] std::size_t retired() const { return delivered_.size(); }
    /// Waits until the disk has the current state, and then releases the retired directories.
    void flush_state();
    /// After a kill a spare is found by the torrent that it was made for. Call this before a torrent is
    /// removed or changes its directory.
    void remove_spares();
    /// Removes the torrent's open staging directory.
    static void drop(Torrent& torrent);
    /// Removes the staging directory that a kill left after a finished delivery.
    static void remove_leftovers(const Torrent& torrent);

  private:
    StateSaver& saver_;
    const JoinQueue& queue_;
    std::vector<std::unique_ptr<client::StagingFolder>> delivered_;
    std::vector<std::unique_ptr<client::StagingFolder>> spares_;
};

}  // namespace shoal::daemon
