#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/content/chunk_reuse.hpp"
#include "client/content/content_watch.hpp"
#include "manifest/create.hpp"
#include "manifest/manifest.hpp"

/// Files that two releases have in common. A file is the same in both if it has the same size and position in
/// pieces with the same hashes. Only v1 manifests are compared.
namespace shoal::client {

/// In a channel's directory: the content of a download that a newer release has superseded.
inline constexpr std::string_view kPartialRelease = ".partial";

/// A release that was verified on this host.
struct EarlierRelease {
    std::string manifest;
    std::filesystem::path root;
    std::optional<ContentWatch> verified;  ///< its files when they were verified; none: they are not trusted
};

struct PreparedRelease {
    HeldContent held;
    std::vector<StampedFile> linked;  ///< hard links to files of the earlier release
};

/// Fills the staging directory `to`. Unchanged files of the earlier release become reflinks, hard links or
/// copies, and are not hashed. A file is hard-linked only if all its pieces are complete, so that the
/// download has nothing to write to it. Data that `to` or `partial` already holds is verified and kept.
/// Throws Error: kFileSystem, kInterrupted.
/// @param from  older content to take other data from; empty: the earlier release
PreparedRelease prepare_release(const std::string& manifest_bytes, const EarlierRelease& earlier,
                                const std::filesystem::path& from, const std::filesystem::path& partial,
                                const std::filesystem::path& to,
                                const manifest::CreateProgressFunction& progress);

/// Checks whether any file of the content has a second name.
bool has_hard_links(const manifest::Manifest& manifest, const std::filesystem::path& root);

/// Throws Error (kMismatch) if one of the files has changed.
void require_same_stamps(const std::vector<StampedFile>& files);

/// Verifies published content, and returns one element for each piece. Files that are the unchanged inodes
/// of the earlier release are not read. Throws Error (kInterrupted).
std::vector<bool> verify_source(const std::string& manifest_bytes, const EarlierRelease& earlier,
                                const std::filesystem::path& root,
                                const manifest::CreateProgressFunction& progress);

}  // namespace shoal::client
