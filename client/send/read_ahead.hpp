#pragma once

#include <exception>
#include <map>
#include <vector>

#include "client/swarm/draft_hooks.hpp"
#include "hashing/piece_hasher.hpp"
#include "hashing/zero_digests.hpp"

namespace shoal::client {

/// Hashes content while a session serves it, and reads it only once. Content that is not in the page cache
/// may never stay there, so each piece is kept in memory until it is sent, and reading waits for sending. For
/// any thread.
class ReadAhead {
  public:
    static constexpr std::uint32_t kMaxPieceSize = 16U << 20;

    /// Waits briefly for a file's bytes up to `end`, and returns whether they have been written. It may
    /// throw.
    using Arrived = std::function<bool(const std::string& path, std::uint64_t end)>;

    /// @param limit  the bytes that wait to be sent. Twice as many are kept from their first use on.
    ///               A small memory limit lowers it.
    ReadAhead(hashing::Content content, const hashing::HashOptions& options, std::size_t limit = 64U << 20);

    /// The files are still being written. Call it before any other function.
    void follow(Arrived arrived);
    [[nodiscard]] bool is_following() const { return arrived_ != nullptr; }
    /// After follow(): waits until these bytes have been written. It throws once hashing has failed.
    void await_arrival(std::uint64_t begin, std::uint64_t end);

    /// Returns when all pieces are hashed. It throws as hashing::hash_pieces() does.
    hashing::PieceHashes hash(const hashing::HashProgress& progress);
    /// See DraftHooks::read.
    Buffered read(std::uint64_t offset, std::span<char> out, bool wait);
    /// Reading no longer waits for sending, because a receiver waits for the hashes.
    void finish_hashing();
    /// Whether hashing has paused because no peer takes the pieces.
    [[nodiscard]] bool waits_for_peers();

  private:
    using Bytes = std::shared_ptr<std::vector<std::byte>>;
    enum class State : std::uint8_t { kUnread, kReading, kHashed };
    struct Sending {
        Bytes bytes;
        std::uint64_t last_use = 0;
    };

    void read_in_order();
    /// Reads and hashes a piece that the caller has claimed. If it is not `requested`, it is kept only within
    /// the limit. A hole is neither read nor kept.
    void load(std::size_t piece, bool requested);
    /// For bytes that are not kept. The session would refuse a file that was written to since it opened it.
    Buffered read_from_files(std::uint64_t offset, std::span<char> out, bool wait);
    /// Returns the piece, or null if it is not kept.
    Bytes use(std::size_t piece) SHOAL_REQUIRES(mutex_);
    Bytes unused_buffer();
    void fail(std::exception_ptr failure);

    const hashing::Content content_;
    const hashing::HashOptions options_;
    const std::size_t max_ahead_;  ///< pieces
    hashing::ReadPolicy policy_;
    hashing::ZeroDigests zero_digests_;
    Arrived arrived_;  ///< null if the files are complete

    Mutex mutex_;
    Condition changed_;
    std::vector<State> states_ SHOAL_GUARDED_BY(mutex_);
    hashing::PieceHashes hashes_ SHOAL_GUARDED_BY(mutex_);
    std::size_t next_ SHOAL_GUARDED_BY(mutex_) = 0;
    std::size_t reading_ SHOAL_GUARDED_BY(mutex_) = 0;
    std::size_t hashed_ SHOAL_GUARDED_BY(mutex_) = 0;
    std::map<std::size_t, Bytes> ahead_ SHOAL_GUARDED_BY(mutex_);
    std::map<std::size_t, Sending> sending_ SHOAL_GUARDED_BY(mutex_);
    std::vector<Bytes> spare_ SHOAL_GUARDED_BY(mutex_);  ///< new memory would cost page faults
    std::uint64_t uses_ SHOAL_GUARDED_BY(mutex_) = 0;
    bool finishing_ SHOAL_GUARDED_BY(mutex_) = false;
    std::exception_ptr failure_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::client
