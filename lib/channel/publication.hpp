#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "channel/head.hpp"
#include "channel/release.hpp"
#include "channel/release_manifest.hpp"
#include "channel/root.hpp"

namespace shoal::channel {

/// A head with all that a follower needs to fetch its release: what a publisher sends and a tracker hands on.
struct Publication {
    SignedHead head;
    SignedRelease release;
    std::string
        manifest;  ///< a .torrent; the release's info-hashes are to be compared with it by who reads it
};

std::string write_publication(const Publication& publication);

/// Checks that head and release are signed by keys of the root, and that the head names this release. Throws
/// Error (kRefused). Expiry and sequence are the Ratchet's; the manifest is not looked at.
/// @param most_manifest  bytes
Publication read_publication(std::string_view bytes, const Root& root, std::size_t most_manifest,
                             std::string_view source);

/// A release without a head, for who knows already which one it wants.
struct Package {
    SignedRelease release;
    std::string manifest;  ///< as a Publication's
};

std::string write_package(const SignedRelease& release, std::string_view manifest);

/// Checks that a publish key of the root has signed it, and that the manifest is the release's. Throws Error
/// (kRefused).
Package read_package(std::string_view bytes, const Root& root, std::size_t most_manifest,
                     std::string_view source, ChunkIndexIs index = ChunkIndexIs::kRequired);

/// Returns the bytes of a package's manifest. Throws Error (kRefused).
std::string_view manifest_in_package(std::string_view package);

/// What a machine without a network needs of a channel, as one file. Nothing of it is believed for being in
/// there.
struct Bundle {
    std::string root;         ///< the `.channel` file
    std::string publication;  ///< write_publication()
    /// Those before it, the oldest first: for who knows an older one.
    std::vector<std::string> earlier_roots{};
};

std::string write_bundle(const Bundle& bundle);
/// Its form only. Throws Error (kRefused).
Bundle read_bundle(std::string_view bytes, std::size_t most_manifest, std::string_view source);

}  // namespace shoal::channel
