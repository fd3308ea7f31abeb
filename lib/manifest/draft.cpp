#include "manifest/draft.hpp"

#include <algorithm>
#include <span>

#include "manifest/decode.hpp"
#include "manifest/manifest.hpp"

namespace shoal::manifest {
namespace {

constexpr std::string_view kDraftLabel = "the manifest";

std::span<char> writable_hashes(std::string& manifest) {
    const std::string_view hashes = v1_hashes_of(manifest);
    return std::span(manifest).subspan(static_cast<std::size_t>(hashes.data() - manifest.data()),
                                       hashes.size());
}

}  // namespace

std::string with_piece_hashes(std::string manifest, std::string_view hashes) {
    const std::span<char> target = writable_hashes(manifest);
    if (target.size() != hashes.size()) throw bad_torrent(kDraftLabel, "the number of piece hashes is wrong");
    std::ranges::copy(hashes, target.begin());
    return manifest;
}

std::string draft_of(std::string manifest) {
    for (std::size_t at = 0; char& byte : writable_hashes(manifest))
        byte = kPlaceholderHash[at++ % kPlaceholderHash.size()];
    return manifest;
}

}  // namespace shoal::manifest
