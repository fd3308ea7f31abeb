#include "channel/release_manifest.hpp"

#include <optional>

#include "common/base/error.hpp"
#include "common/text/hex.hpp"
#include "manifest/manifest.hpp"

namespace shoal::channel {

void describe(std::string_view manifest, Release& release) {
    const manifest::Manifest parsed = manifest::parse_manifest(manifest, "the manifest");
    // Nothing for the empty text of a hash that a manifest does not have.
    release.info_hash_v1 = from_hex<20>(parsed.info_hash_v1);
    release.info_hash_v2 = from_hex<32>(parsed.info_hash_v2);
    release.size = static_cast<std::int64_t>(parsed.total_size);
    const std::string index = manifest::chunk_index_of(manifest, "the manifest");
    release.chunk_index = index.empty() ? std::nullopt : std::optional(sha256(index));
}

std::string manifest_problem(const Release& release, std::string_view manifest, ChunkIndexIs index) {
    Release described = release;
    try {
        describe(manifest, described);
    } catch (const Error& failure) {
        return failure.what();
    }
    if (described.info_hash_v1 != release.info_hash_v1 || described.info_hash_v2 != release.info_hash_v2)
        return "the manifest's info-hash does not match the release";
    if (described.size != release.size) return "the manifest's content size does not match the release";
    if (!described.chunk_index && index == ChunkIndexIs::kOptional) return {};
    if (described.chunk_index != release.chunk_index)
        return "the manifest's chunk index does not match the release";
    return {};
}

}  // namespace shoal::channel
