#pragma once

#include <cstdint>
#include <functional>
#include <libtorrent/disk_interface.hpp>
#include <libtorrent/fwd.hpp>
#include <libtorrent/io_context.hpp>
#include <libtorrent/storage_defs.hpp>
#include <memory>
#include <string>
#include <vector>

#include "client/session/disk/disk_times.hpp"
#include "client/swarm/draft_hooks.hpp"

namespace shoal::client::disk {

class SharedContent;
struct Stripe;

/// As a torrent's storage mode, this makes every write to its files fail with EROFS. The mode is the only
/// setting that libtorrent passes through to the disk, and this disk never preallocates.
inline constexpr lt::storage_mode_t kReadOnly = lt::storage_mode_allocate;

/// libtorrent's disk interface, with the functions that stripes need. Belongs to the network thread.
///
/// A received block is copied once, into a SegmentCache, and is written, hashed and forwarded from there.
/// Other blocks are read in segments of 256 KiB. Memory is bounded by that cache, by max_queued_disk_bytes
/// and by one buffer for each hashing thread.
class Disk : public lt::disk_interface {
  public:
    /// Call this once a second, to free memory that is no longer used.
    virtual void tick() = 0;
    struct Traffic {
        std::uint64_t received = 0;
        std::uint64_t sent = 0;
    };
    /// Returns the blocks that were received from peers and read for them so far. For any thread.
    [[nodiscard]] virtual Traffic traffic() const = 0;

    struct LostWrite {
        lt::sha1_hash info_hash;
        std::string path;
        int error_number = 0;
    };
    /// Returns the files that have lost writes since the previous call, because libtorrent's interface cannot
    /// report an error from closing a file. Each is listed before any later flush ends. For any thread.
    virtual std::vector<LostWrite> take_lost_writes() = 0;

    /// Opens a torrent's files to stripes, once its pending jobs have ended. Pausing, checking or removing
    /// the torrent closes them again, and so does a new choice of files.
    /// @param opened  gets null if the torrent is gone
    virtual void share(const lt::torrent_handle& torrent,
                       std::function<void(std::shared_ptr<SharedContent>)> opened) = 0;
    /// Makes the torrent that is added next with this info-hash a stripe of `content`.
    virtual void expect_stripe(const lt::sha1_hash& info_hash, std::shared_ptr<SharedContent> content,
                               const Stripe& stripe) = 0;
    /// Gives these to the torrent that is added next.
    virtual void expect_draft(DraftHooks hooks) = 0;
    /// See Swarm::record_writes.
    virtual void record_writes(const lt::torrent_handle& torrent, std::shared_ptr<WrittenFiles> written) = 0;

    /// Runs find_damage() on another thread, and passes its result to `done`.
    virtual void check_piece(const lt::torrent_handle& torrent, lt::piece_index_t piece,
                             const std::string& expected,
                             const std::function<void(const std::string&)>& done) = 0;
};

std::unique_ptr<Disk> make_disk_io(lt::io_context& network, const lt::settings_interface& settings,
                                   lt::counters& counters, std::shared_ptr<DiskTimes> times);

/// Gives a new session such a disk.
/// @return where that disk can be found, from the session's construction until its end
std::shared_ptr<Disk*> use_disk_io(lt::session_params& params, std::shared_ptr<DiskTimes> times);

}  // namespace shoal::client::disk
