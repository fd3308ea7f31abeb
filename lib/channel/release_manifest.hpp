#pragma once

#include <string>
#include <string_view>

#include "channel/release.hpp"

namespace shoal::channel {

/// Fills in what a release says of its manifest: info-hashes, size and chunk index. Throws Error
/// (kBadTorrent) for what is no manifest.
void describe(std::string_view manifest, Release& release);

/// A follower can do without the chunk index, which only helps it to reuse data.
enum class ChunkIndexIs { kRequired, kOptional };

/// Why a manifest is not the release's; empty where it is. Whoever has a release from a stranger asks this
/// before downloading anything.
std::string manifest_problem(const Release& release, std::string_view manifest,
                             ChunkIndexIs index = ChunkIndexIs::kRequired);

}  // namespace shoal::channel
