#pragma once

#include <set>
#include <string>

#include "client/content/file_jobs.hpp"
#include "client/daemon/torrents/engine_parts.hpp"
#include "client/daemon/torrents/torrent_copies.hpp"

namespace shoal::daemon {

/// Prepares torrents for the swarm, adds them to it and takes them out of it.
class TorrentStarter {
  public:
    explicit TorrentStarter(EngineParts& parts) : parts_(parts) {}

    /// A torrent that does not fit on its disk stays out of the swarm, with that as its error.
    /// @param inspected  `record.have` is what an inspection has just found
    void join(Torrent& torrent, const std::string& manifest_bytes, bool inspected = false);
    void join(Torrent& torrent) { join(torrent, parts_.store.manifest(torrent.number()).value_or("")); }
    /// The same, when the JoinQueue permits it.
    void join_in_turn(Torrent& torrent, const std::string& manifest_bytes);
    /// Reserves what its wanted files will still take. If that does not fit, stops it and returns null.
    /// @param begun  false: nothing of it is on the disk
    std::shared_ptr<client::PromisedSpace::Promise> find_room(Torrent& torrent,
                                                              const manifest::Manifest& facts, bool begun);
    /// Lets some waiting torrents join. Returns whether more could join at once.
    bool join_waiting();
    TorrentCopies& copies() { return copies_; }
    /// Takes it out of the swarm, and marks its content as unverified, so that nothing is written there.
    void withdraw(Torrent& torrent);
    /// Withdraws it, and reads its content at the final path.
    void inspect(Torrent& torrent, Inspecting inspection);
    void leave(Torrent& torrent, bool delete_content = false);
    /// Leaves the swarm after lost writes, and saves that no piece is known. The next join checks the files.
    void forget_pieces(Torrent& torrent);
    /// See TorrentOwner::rejoin().
    void rejoin(Torrent& torrent, std::vector<bool> have);
    /// Downloads the torrent beside the other content in its place, starting from a copy of that.
    void begin_update(Torrent& torrent);
    /// Checks what a user has put at the final path of an unfinished download.
    void look_at_destination(Torrent& torrent);
    /// Joins again, with what the files turn out to hold.
    void restart(Torrent& torrent);
    /// Lets a torrent that was added by its magnet link go on to the content.
    void take_metadata(Torrent& torrent, const manifest::Manifest& facts, const std::string& manifest_bytes);
    /// Finds the complete torrent with this record's role and one of its labels that a new release should
    /// start from: the one at `record.reuse`, or else the newest. Its manifest is empty if there is none.
    [[nodiscard]] client::EarlierRelease earlier_release(const TorrentRecord& record) const;
    /// The background jobs of torrents that are Copying or FinishingMove, by torrent number.
    client::FileJobs& jobs() { return jobs_; }
    /// Takes the result of a Copying torrent's job.
    void copied(Torrent& torrent, const std::exception_ptr& failure);

  private:
    /// Takes a torrent out of the daemon's lists of joined ones.
    void end_run(Torrent& torrent);
    [[nodiscard]] client::EarlierRelease as_earlier(const Torrent& torrent) const;
    void take_facts(Torrent& torrent, const manifest::Manifest& facts);
    void begin_copy(Torrent& torrent, const manifest::Manifest& facts, const std::string& manifest);
    /// Continues a move that a kill interrupted. ContentMover::resumed_move_ended() takes the result.
    void resume_move(Torrent& torrent, const manifest::Manifest& facts);

    EngineParts& parts_;
    client::FileJobs jobs_;
    TorrentCopies copies_{parts_, *this};
};

}  // namespace shoal::daemon
