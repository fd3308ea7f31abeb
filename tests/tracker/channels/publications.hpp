#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "channel/publication.hpp"
#include "channel/release.hpp"
#include "common/text/bencode_writer.hpp"
#include "manifest/manifest.hpp"
#include "tests/channel/channel_fixture.hpp"

/// Publications of a channel as the tracker's tests send them.
namespace shoal::tracker {

inline constexpr const char* kName = "camera/latest";

inline std::string manifest_of(std::int64_t size) {
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    out.key("info");
    out.begin_dict();
    out.entry("length", size);
    out.entry("name", "today");
    out.entry("piece length", std::int64_t{16384});
    out.entry("pieces", std::string(20, 'p'));
    out.end();
    out.end();
    return bytes;
}

inline std::string file_of(const channel::Root& root, const std::vector<channel::SecretKey>& keys) {
    return channel::write_signed_root(channel::sign_root(root, keys));
}

inline std::string first_file() {
    return file_of(channel::test::plain_root(), {channel::test::key(1)});
}

inline channel::Release release_of(const std::string& manifest) {
    channel::Release release;
    release.channel = kName;
    const manifest::Manifest parsed = manifest::parse_manifest(manifest, "it");
    release.size = static_cast<std::int64_t>(parsed.total_size);
    auto& hash = release.info_hash_v1.emplace();
    for (std::size_t i = 0; i < hash.size(); ++i)
        hash[i] = static_cast<std::uint8_t>(std::stoi(parsed.info_hash_v1.substr(2 * i, 2), nullptr, 16));
    return release;
}

inline std::string publication_of(const channel::Release& release, std::int64_t sequence, std::int64_t size,
                                  const channel::SecretKey& by = channel::test::key(2)) {
    const channel::SignedRelease made = channel::sign_release(release, channel::test::key(2));
    return channel::write_publication(
        {channel::sign_head(channel::test::head_of(made, sequence), by), made, manifest_of(size)});
}

inline std::string publication(std::int64_t sequence, std::int64_t size = 1000,
                               const channel::SecretKey& by = channel::test::key(2)) {
    return publication_of(release_of(manifest_of(size)), sequence, size, by);
}

}  // namespace shoal::tracker
