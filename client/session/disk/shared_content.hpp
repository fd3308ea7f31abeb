#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <libtorrent/bitfield.hpp>
#include <libtorrent/torrent_info.hpp>
#include <memory>
#include <vector>

#include "client/session/disk/hash_job.hpp"
#include "client/session/disk/storage.hpp"
#include "common/base/mutex.hpp"

namespace shoal::client::disk {

/// The files of a torrent that its stripes use too (see client/session/stripes). For any thread.
///
/// The torrent and one of its stripes can download the same piece at the same time, and either copy can be
/// corrupt. This class ensures that a piece counts as verified only if the files hold the right bytes, and
/// that nothing overwrites it afterwards.
class SharedContent {
  public:
    enum class Writer : std::uint8_t { kTorrent = 1, kStripe = 2 };

    /// @param have  the pieces that are verified already
    SharedContent(std::shared_ptr<Storage> storage, std::shared_ptr<const lt::torrent_info> info,
                  const lt::typed_bitfield<lt::piece_index_t>& have);

    [[nodiscard]] const std::shared_ptr<Storage>& storage() const { return storage_; }
    [[nodiscard]] const lt::torrent_info& info() const { return *info_; }
    [[nodiscard]] bool verified(lt::piece_index_t piece) const { return state(piece) & kVerified; }

    /// Calls `write`, unless the piece is verified.
    /// @return false if a stripe may not write any more
    bool write(lt::piece_index_t piece, Writer writer, const std::function<void()>& write);
    /// Completes a hash. If the other writer has verified the piece, the job succeeds and loses its segments.
    /// If that writer has only touched it, a job that is right in memory writes the piece again, and any
    /// other job loses its segments and hashes the files.
    void conclude(HashJob& job, Writer writer);

    /// Refuses further writes of stripes.
    void close() { closed_ = true; }
    /// Waits for the writes that are in progress.
    void wait_for_writes();
    /// Records that a stripe could not read or write. The torrent is to meet that error itself.
    void fail() { failed_ = true; }
    [[nodiscard]] bool failed() const { return failed_; }
    [[nodiscard]] bool usable() const { return !closed_ && !failed_; }

  private:
    static constexpr std::uint8_t kVerified = 4;

    [[nodiscard]] static std::size_t index(lt::piece_index_t piece) {
        return static_cast<std::size_t>(static_cast<int>(piece));
    }
    [[nodiscard]] std::uint8_t state(lt::piece_index_t piece) const { return states_[index(piece)]; }

    const std::shared_ptr<Storage> storage_;
    const std::shared_ptr<const lt::torrent_info> info_;
    /// For each piece, kVerified and the writers that have touched it. Changes only under the piece's lock.
    std::vector<std::atomic<std::uint8_t>> states_;
    /// The count is a multiple of most stripe counts, so that two stripes seldom share a lock.
    std::array<Mutex, 48> locks_;
    std::atomic<bool> closed_ = false;
    std::atomic<bool> failed_ = false;
};

}  // namespace shoal::client::disk
