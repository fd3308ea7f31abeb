#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "common/base/mutex.hpp"

namespace shoal::client {

class PieceChecksums;
class WrittenFiles;

/// Verifies the pieces of a draft (manifest/draft.hpp). Until the real hashes arrive, it accepts every piece
/// and records its hash. For any thread.
class LateHashes {
  public:
    /// Returns whether the session is to keep the piece and pass it on.
    bool accept(std::size_t piece, std::string_view hash);
    /// Takes the real hashes. Returns how many of the accepted pieces were wrong.
    std::size_t resolve(std::string hashes);
    [[nodiscard]] bool is_resolved() const;
    /// Before resolve(): returns the recorded hashes of all pieces, with `unknown` for one that has none or
    /// two.
    [[nodiscard]] std::string accepted(std::size_t pieces, std::string_view unknown) const;

  private:
    [[nodiscard]] bool matches(std::size_t piece, std::string_view hash) const SHOAL_REQUIRES(mutex_);

    mutable Mutex mutex_;
    std::string hashes_ SHOAL_GUARDED_BY(mutex_);
    /// A piece can arrive twice, and either copy may be the one in the files.
    std::set<std::pair<std::size_t, std::string>> accepted_ SHOAL_GUARDED_BY(mutex_);
};

/// This key of an info dictionary marks content that is read while it arrives. Its stripes follow
/// Swarm::prefer_pieces.
inline constexpr const char* kStreamedKey = "shoal streamed";

enum class Buffered { kCopied, kNotYet, kUseFiles };

/// What a session needs for a torrent whose manifest is a draft. Its members are used on any thread, and may
/// be null.
struct DraftHooks {
    std::shared_ptr<LateHashes> hashes;
    /// At an origin: fills `out` with content that was read for hashing. With `wait`, it does not return
    /// kNotYet.
    std::function<Buffered(std::uint64_t offset, std::span<char> out, bool wait)> read;
    /// Is told of each piece once it can be read from the files, or has been rejected.
    std::function<void(std::uint32_t piece, bool accepted)> on_hashed{};
    /// Each verified piece starts on its way to the disk at once, because the content will be flushed.
    bool write_back = false;
    /// Records the writes to the files of a download, which need not be a draft.
    std::shared_ptr<WrittenFiles> written{};
    /// Instead of `hashes`, for a draft that never gets any.
    std::shared_ptr<PieceChecksums> checksums{};
};

}  // namespace shoal::client
