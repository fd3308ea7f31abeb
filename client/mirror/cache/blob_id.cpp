#include "client/mirror/cache/blob_id.hpp"

#include <algorithm>

#include "client/swarm/draft_hooks.hpp"
#include "common/text/bencode_writer.hpp"
#include "common/text/text.hpp"
#include "manifest/draft.hpp"
#include "manifest/piece_size.hpp"

namespace shoal::mirror {

sources::FileDigest::Kind kind_of(std::string_view digest) {
    using Kind = sources::FileDigest::Kind;
    const std::string_view algorithm = take_until(digest, ':');
    if (algorithm == "sha256" && sources::is_lower_hex(digest, 64)) return Kind::kSha256;
    if (algorithm == "sha512" && sources::is_lower_hex(digest, 128)) return Kind::kSha512;
    return algorithm == "git-sha1" && sources::is_lower_hex(digest, 40) ? Kind::kGitBlob : Kind::kNone;
}

std::string BlobId::file_name() const {
    std::string name = digest;
    std::ranges::replace(name, ':', '-');
    return name;
}

std::uint64_t BlobId::piece_size() const {
    // Hosts of all versions must derive the same info-hash from a blob's size, so this range is fixed.
    return manifest::piece_size_for(size, {128U << 10, 4U << 20});
}

std::uint32_t BlobId::pieces() const {
    return static_cast<std::uint32_t>((size + piece_size() - 1) / piece_size());
}

std::uint64_t BlobId::offset_of(std::uint32_t piece) const {
    return std::min(size, piece * piece_size());
}

std::string BlobId::manifest(const std::vector<std::string>& trackers, const std::string& swarm) const {
    std::string hashes;
    for (std::uint32_t piece = pieces(); piece > 0; --piece) hashes += manifest::kPlaceholderHash;
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    if (!trackers.empty()) {
        out.key("announce-list");
        out.begin_list();
        out.list(trackers);
        out.end();
    }
    out.key("info");
    out.begin_dict();
    out.entry("length", static_cast<std::int64_t>(size));
    out.entry("name", file_name());
    out.entry("piece length", static_cast<std::int64_t>(piece_size()));
    out.entry("pieces", hashes);
    out.entry("private", 1);
    out.entry(client::kStreamedKey, swarm);
    out.end();
    out.end();
    return bytes;
}

}  // namespace shoal::mirror
