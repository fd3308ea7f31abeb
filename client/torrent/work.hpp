#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <variant>

#include "client/content/background_check.hpp"
#include "client/content/flush_queue.hpp"
#include "client/receive/destination.hpp"

namespace shoal::client {

/// Only the session works on it, if it has joined: it gets the metadata, downloads or serves.
struct Settled {};
/// It waits for its turn, or for another process that has its staging directory.
struct Queued {
    std::string manifest{};  ///< of a small torrent in the daemon, which reads others again
};
/// Another copy of the same torrent is in the swarm, which takes only one.
struct Standby {};
/// The content at its final path is being read, and nothing is sent from there.
struct Inspecting {
    std::string change{};     ///< that was noticed; empty: none
    bool is_routine = false;  ///< nothing has suggested that it is not the torrent's own
    manifest::Match match = manifest::Match::kTree;
    std::unique_ptr<BackgroundCheck> check{};  ///< null: it counts as changed without a read
};
/// It starts from older content, and joins the swarm when that is copied.
struct Copying {
    std::shared_ptr<ReusedContent> prepared;  ///< once the copy is made
};
/// It completes a move that a kill has interrupted, and then joins the swarm.
struct FinishingMove {};
/// What is verified is on its way to the disk, and is then compared with a directory that it replaces.
struct Flushing {
    struct Comparison {
        UnchangedFiles unchanged;  ///< a job writes it until `done`
        std::atomic<bool> done = false;
    };
    FlushQueue::Done stored;                 ///< null until the flush to stable storage has begun
    std::shared_ptr<Comparison> comparison;  ///< null until it has begun
};
/// The session is told the final paths of complete content, or of files that were chosen later.
struct Delivering {
    std::size_t files = 0;         ///< that the swarm has still to call by their final names
    bool choices_changed = false;  ///< meanwhile
    std::unique_ptr<const manifest::Manifest> facts;
};
/// The user wants it in another directory.
struct Relocating {
    std::string made_folder;  ///< the first directory that was created for it
    std::unique_ptr<StagingFolder> staging;
};
/// It is paused, and its owner gets what can be resumed once that is in the files.
struct Stopping {};

/// The state of a torrent. The five after Settled come before it joins the swarm, and the others end when it
/// leaves.
using Work = std::variant<Settled, Queued, Standby, Inspecting, Copying, FinishingMove, Flushing, Delivering,
                          Relocating, Stopping>;

}  // namespace shoal::client
