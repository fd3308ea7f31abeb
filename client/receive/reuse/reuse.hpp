#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/receive/reuse/chunk_reuse.hpp"
#include "client/receive/reuse/shared_files.hpp"

namespace shoal::client {

/// In a channel's directory: the content of a download that a newer release has superseded.
inline constexpr std::string_view kPartialRelease = ".partial";

/// The data on this host that a download can start from. Every member may be empty.
struct OlderVersion {
    std::filesystem::path path;                     ///< older content, which is only read
    std::optional<std::vector<std::string>> files;  ///< its files, if the directory also holds other data
    EarlierRelease release;                         ///< takes the place of a missing `path`
    std::filesystem::path partial;                  ///< an abandoned download, which is consumed
    std::filesystem::path
        replaced{};  ///< the directory that is to be replaced; files that are right are linked
    std::vector<bool>
        pieces{};  ///< that need no search: staged ones, and those that stay in the older content
};

struct ReusedContent {
    HeldContent held;
    std::vector<StampedFile>
        linked;  ///< hard links to files of the earlier release or the replaced directory
};

/// Leaves only directories of the manifest, and files of it that have no other name.
void prune_staged(const manifest::Manifest& wanted, const std::filesystem::path& root);

/// Fills the staged content `to` with what this host already has, in this order: what an interrupted run
/// left, the unchanged files of a verified release, older files of the same path, and chunks from anywhere in
/// the older content. It can be repeated after any interruption. Throws Error: kFileSystem, kInterrupted.
/// @param wanted  may have fewer files than `manifest_bytes`
ReusedContent reuse_older_version(const std::string& manifest_bytes, const manifest::Manifest& wanted,
                                  const OlderVersion& older, const std::filesystem::path& to,
                                  const manifest::CreateProgressFunction& progress);

using ReuseJob = std::function<ReusedContent(const manifest::CreateProgressFunction&)>;

}  // namespace shoal::client
