#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include "common/base/mutex.hpp"

namespace shoal::client {

/// Detects accidental damage to the pieces of a torrent whose manifest has no hashes. A host records the
/// first bytes of each piece's SHA-1 when it receives the piece, and sends them ahead of it to its peers. For
/// any thread.
class PieceChecksums {
  public:
    static constexpr std::size_t kSize = 8;

    /// @param recorded  of an earlier all(); it is ignored if it has another length
    explicit PieceChecksums(std::size_t pieces, std::string recorded = {});

    /// A peer is about to send the piece. This applies to every copy of it, because a torrent and its stripe
    /// can receive the same damaged one.
    void expect(std::size_t piece, std::string_view checksum);
    /// Returns whether the piece is as recorded, or else as expected. If so, it records the checksum.
    bool accept(std::size_t piece, std::string_view sha1);
    void forget(std::size_t piece);
    /// These bytes come from the source, so they correct a peer's checksum, which may be what was damaged.
    void expect_bytes(std::size_t piece, std::string_view bytes);

    /// Empty if none is recorded.
    [[nodiscard]] std::string of(std::size_t piece) const;
    /// With zeros for those that are not recorded.
    [[nodiscard]] std::string all() const;

  private:
    [[nodiscard]] std::string recorded(std::size_t piece) const SHOAL_REQUIRES(mutex_);

    const std::size_t pieces_;
    mutable Mutex mutex_;
    std::string recorded_ SHOAL_GUARDED_BY(mutex_);
    std::map<std::size_t, std::string> expected_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::client
