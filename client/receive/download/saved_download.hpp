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

/// @param stopped  nothing is written to the files any more
void save_download(Destination& destination, const DownloadContent& content, const StagedFiles& files,
                   const ResumeDataReady& data, bool stopped);
/// What a transfer starts with.
struct ResumedPieces {
    std::vector<bool> have;
    std::string swarm_state{};
    /// The origin of a draft must hash pieces that this host will not request.
    bool needs_hashes = false;
};

/// Finds what an earlier run or an older version supplies. It reads only the staged data that no record
/// describes. Throws Error.
/// @return nothing for a draft whose real hashes would save a considerable part of the download
std::optional<ResumedPieces> find_resumed_pieces(DownloadClaim& claim, Transfer& transfer);

}  // namespace shoal::client
