#pragma once

#include <atomic>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/receive/download/saved_download.hpp"
#include "client/receive/transfer.hpp"

namespace shoal::client {

/// Reads the unchecked pieces of a SavedDownload on a thread of its own, while the others are downloaded.
class StagedCheck {
  public:
    /// The arguments outlive only this call.
    StagedCheck(const SavedDownload& saved, const DownloadContent& content, std::filesystem::path root);
    StagedCheck(const StagedCheck&) = delete;
    StagedCheck& operator=(const StagedCheck&) = delete;
    /// Abandons the check.
    ~StagedCheck() { cancelled_ = true; }

    [[nodiscard]] const std::vector<bool>& pieces() const { return pieces_; }
    [[nodiscard]] manifest::CreateProgress progress() const { return {bytes_done_, bytes_total_}; }
    /// Returns the pieces that are damaged, once all have been read. It does not wait, and throws Error.
    [[nodiscard]] std::optional<std::vector<std::size_t>> damaged() const;

  private:
    const std::vector<bool> pieces_;
    std::atomic<std::uint64_t> bytes_done_ = 0;
    std::atomic<std::uint64_t> bytes_total_ = 0;
    std::atomic<bool> cancelled_ = false;
    std::shared_future<std::vector<bool>> matching_;
};

/// What a transfer starts with.
struct ResumedPieces {
    std::vector<bool> have;
    std::string swarm_state{};
    std::unique_ptr<StagedCheck> check{};  ///< must end before a delivery; may be null
    /// The origin of a draft must hash pieces that this host will not request.
    bool needs_hashes = false;
};

/// Finds what an earlier run or an older version supplies. It reads only the staged data that no record
/// describes. Throws Error.
/// @return nothing for a draft whose real hashes would save a considerable part of the download
std::optional<ResumedPieces> find_resumed_pieces(DownloadClaim& claim, Transfer& transfer);

}  // namespace shoal::client
