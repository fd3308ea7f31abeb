#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "client/push/protocol/protocol.hpp"
#include "client/receive/replacement/replacement.hpp"

namespace shoal::client::push {

/// Decides whether a host's older files are worth the time that their reuse takes before the download. It
/// uses the last comparison of the Replacement, and a sample of the source. Throws Error (kInterrupted).
class ReuseEstimate {
  public:
    /// Returns nothing if the origin sends no sample. The older files are then assumed to be useful.
    using AskOrigin = std::function<std::optional<Sample>(const NeedsSample&)>;

    /// @param replacement  outlives this object
    ReuseEstimate(const Replacement& replacement, AskOrigin ask, chunks::CutProgress progress)
        : replacement_(replacement), ask_(std::move(ask)), progress_(std::move(progress)) {}

    /// The download of a draft can reuse no staged file, because it could not verify one.
    [[nodiscard]] bool is_worth_awaiting_hashes() const;
    /// An index costs a second manifest, and makes both ends cut the changed files into chunks.
    [[nodiscard]] bool is_index_worthwhile(std::size_t manifest_bytes) const;

  private:
    /// Returns whether the older files seem to have a considerable part of the pieces that are not `held`.
    [[nodiscard]] bool has_much_of(const std::vector<bool>& held) const;

    const Replacement& replacement_;
    AskOrigin ask_;
    chunks::CutProgress progress_;
};

}  // namespace shoal::client::push
