#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "client/mirror/cache/verifier.hpp"
#include "client/swarm/piece_checksums.hpp"
#include "client/swarm/written_files.hpp"
#include "common/posix/file_descriptor.hpp"

namespace shoal::mirror {

/// An open file of the cache. The session writes its pieces in any order, one thread hashes them in order,
/// and responses send what has been hashed. For any thread.
class BlobFile {
  public:
    enum class State { kHashing, kVerified, kMismatch, kAbandoned };
    struct Progress {
        State state = State::kHashing;
        std::uint64_t hashed = 0;  ///< bytes
    };
    enum class Start { kEmpty, kVerified };

    /// @param remote  see WrittenFiles
    BlobFile(BlobId id, FileDescriptor file, Start start, SentPrefixes& sent, bool remote = false);

    [[nodiscard]] int descriptor() const { return file_.get(); }
    /// For the session that writes the file.
    [[nodiscard]] const std::shared_ptr<client::WrittenFiles>& written() const { return written_; }
    /// Returns false if another program has changed the file since it was opened.
    [[nodiscard]] bool is_unchanged() const { return written_->is_unchanged(0, file_.get()); }
    void set_stored(std::uint32_t piece);
    [[nodiscard]] bool is_stored(std::uint32_t piece) const;
    /// The number of pieces if none is missing.
    [[nodiscard]] std::uint32_t first_missing() const;

    /// A response needs the pieces from `first` up to `end`, in any state of the hashing, for as long as the
    /// result exists. This file must outlive it.
    [[nodiscard]] std::shared_ptr<void> request(std::uint32_t first, std::uint32_t end);
    /// The lowest piece that is requested, missing, and not among `arrived`.
    [[nodiscard]] std::optional<std::uint32_t> next_requested(
        const std::set<std::uint32_t>& arrived = {}) const;
    /// Returns nothing at the deadline, and false if the piece will not come.
    std::optional<bool> await_piece(std::uint32_t piece, std::chrono::steady_clock::time_point deadline);

    /// For a file that was complete: counts each piece as stored unless it differs from its checksum.
    void check_pieces(client::PieceChecksums& checksums);
    /// Whether check_pieces() has ended, and has found such a piece.
    [[nodiscard]] bool is_damaged() const { return damaged_; }

    /// Hashes the pieces as they arrive, and returns the final state.
    /// @param on_end  gets that state before any response does
    State verify(const std::function<void(State)>& on_end);
    /// Ends verify(), because no more pieces will come.
    void abandon();

    [[nodiscard]] Progress progress() const;
    /// Waits until more than `hashed` bytes are hashed, the state is final, or the deadline has passed.
    Progress wait(std::uint64_t hashed, std::chrono::steady_clock::time_point deadline);
    /// In the state kAbandoned, a copy of this continues with bytes from elsewhere.
    [[nodiscard]] const Verifier& verifier() const { return verifier_.value(); }

  private:
    /// Publishes the position, and waits for more stored bytes. Returns their number, or 0 after abandon().
    std::uint64_t await_bytes(std::uint64_t position);
    State hash_all();

    const BlobId id_;
    const FileDescriptor file_;
    const std::shared_ptr<client::WrittenFiles> written_;
    std::optional<Verifier> verifier_;  ///< a segment has none
    std::atomic<bool> damaged_ = false;

    mutable Mutex mutex_;
    Condition changed_;
    std::vector<bool> stored_ SHOAL_GUARDED_BY(mutex_);
    std::uint32_t first_missing_ SHOAL_GUARDED_BY(mutex_);
    std::multiset<std::pair<std::uint32_t, std::uint32_t>> requests_ SHOAL_GUARDED_BY(mutex_);
    Progress progress_ SHOAL_GUARDED_BY(mutex_);
    bool abandoned_ SHOAL_GUARDED_BY(mutex_) = false;
};

}  // namespace shoal::mirror
