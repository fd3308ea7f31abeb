#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "channel/wave.hpp"

/// Followers pass a large Package on to each other as the content of a small torrent, so that the tracker
/// sends it only a few times. docs/dev/channel-format.md has the protocol.
namespace shoal::channel {

/// In a request for a release, this header allows an answer with a PackageTorrent, and says of which form.
inline constexpr std::string_view kPackageHeader = "shoal-package";
inline constexpr std::string_view kWholePackage = "whole";
inline constexpr std::string_view kPackageWithoutIndex = "without-index";
/// In a response with the package, the same header asks the follower to seed both forms.
inline constexpr std::string_view kSeedPackage = "seed";
/// A request has this header if the follower's peers do not deliver the package.
inline constexpr std::string_view kStalledHeader = "shoal-stalled";
/// The status of a response with a PackageTorrent.
inline constexpr int kPackageTorrentStatus = 202;

struct PackageTorrent {
    std::uint64_t size = 0;  ///< of the package, in bytes
    std::string pieces;      ///< their SHA-1 hashes; at most 64, so that the tracker's answer stays small

    static PackageTorrent of(std::string_view package);
    /// Throws Error (kRefused).
    static PackageTorrent read(std::string_view bytes, std::size_t max_size, std::string_view source);

    /// Returns its info dictionary (BEP 3), which is also the tracker's answer.
    [[nodiscard]] std::string info() const;
    [[nodiscard]] InfoHash info_hash() const;

    bool operator==(const PackageTorrent&) const = default;
};

/// Returns the package with the chunk index removed from its manifest. Throws Error if it is malformed.
std::string without_chunk_index(std::string_view package);

}  // namespace shoal::channel
