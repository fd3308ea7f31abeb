#pragma once

#include <cstdint>
#include <libtorrent/session_params.hpp>

namespace shoal::client {

/// Any peer may claim this size for the metadata of a magnet link.
inline constexpr std::int64_t kMaxSmallMetadataBytes = 30 << 20;
/// The total of all larger metadata that a session downloads at one time.
inline constexpr std::int64_t kLargeMetadataBudget = 512 << 20;

/// Checks the size that a peer claims for the metadata of a magnet link (BEP 9), and disconnects the peer
/// with a warning if it is too large. libtorrent allocates the claimed size at once, before it can verify
/// anything. Above `max_metadata_size` it requests the same block forever, and reports nothing.
void limit_metadata(libtorrent::session_params& params);

}  // namespace shoal::client
