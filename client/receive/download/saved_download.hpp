#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/receive/download/download_claim.hpp"
#include "client/receive/transfer.hpp"
#include "client/swarm/events.hpp"

/// The resume record of a download without a daemon, in its staging directory.
namespace shoal::client {

/// What an earlier run has left.
struct SavedDownload {
    std::vector<bool> have;
    /// For a push, the SHA-1 that each piece of `have` had.
    std::string hashes{};
    /// The record describes all that is in the files, so nothing more is to be found there.
    bool is_complete = false;
    std::string swarm_state{};  ///< see ResumeDataReady; only if it is_complete
    /// The stored pieces whose hashes the origin of a draft has not sent. They are part of `have` only if the
    /// source seems to be the same.
    std::uint32_t unknown_pieces = 0;
    bool is_same_source = true;
};

/// @param stopped  nothing is written to the files any more
void save_download(Destination& destination, const DownloadContent& content, const StagedFiles& files,
                   const ResumeDataReady& data, bool stopped);
/// Deletes what does not belong to the staged content, and lets `transfer` resume the rest. Returns nothing
/// if no record applies to that.
std::optional<SavedDownload> load_download(Destination& destination, const DownloadContent& content,
                                           Transfer& transfer);

}  // namespace shoal::client
