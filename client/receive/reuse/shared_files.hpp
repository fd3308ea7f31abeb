#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "client/content/content_watch.hpp"
#include "manifest/create.hpp"
#include "manifest/manifest.hpp"

/// Files that two releases have in common. A file is the same in both if it has the same size and position in
/// pieces with the same hashes. Only v1 manifests are compared.
namespace shoal::client {

/// A release that was verified on this host.
struct EarlierRelease {
    std::string manifest;
    std::filesystem::path root;
    std::optional<ContentWatch> verified;  ///< its files when they were verified; none: they are not trusted
    bool is_replaced = false;  ///< the new tree takes its place, so that they need not be read-only
};

struct SharedFiles {
    manifest::Manifest rest;            ///< the files that may still be written to
    std::vector<bool> pieces{};         ///< those that are complete
    std::vector<StampedFile> linked{};  ///< hard links to files of the earlier release
    bool earlier_is_intact = false;
    std::vector<std::string> sources{};  ///< the earlier files, on disk, that the new version has entirely
};

/// Puts the unchanged files of a verified release below `to`, as reflinks, hard links or copies, without
/// hashing them. A file is hard-linked only if all its pieces are complete, so that the download has nothing
/// to write to it. Throws Error: kFileSystem, kInterrupted.
/// @param wanted  the only files to share or to list; null: all
SharedFiles share_files(const std::string& manifest_bytes, const EarlierRelease& earlier,
                        const std::filesystem::path& to, const manifest::CreateProgressFunction& progress,
                        const manifest::Manifest* wanted = nullptr);

/// The same for a directory that is to be replaced: hashes it, and shares the `wanted` files that are right.
SharedFiles share_intact_files(const std::string& manifest_bytes, const manifest::Manifest& wanted,
                               const std::filesystem::path& root, const std::filesystem::path& to,
                               const manifest::CreateProgressFunction& progress);

/// Returns the size of the files that the earlier release lacks, according to the two manifests.
std::uint64_t bytes_of_new_files(const std::string& manifest_bytes,
                                 const std::string& earlier_manifest_bytes);

/// Checks whether any file of the content has a second name.
bool has_hard_links(const manifest::Manifest& manifest, const std::filesystem::path& root);

bool have_same_stamps(const std::vector<StampedFile>& files);
/// Throws Error (kMismatch) if one of the files has changed.
void require_same_stamps(const std::vector<StampedFile>& files);

/// Verifies published content, and returns one element for each piece. Files that are the unchanged inodes
/// of the earlier release are not read. Throws Error (kInterrupted).
std::vector<bool> verify_source(const std::string& manifest_bytes, const EarlierRelease& earlier,
                                const std::filesystem::path& root,
                                const manifest::CreateProgressFunction& progress);

}  // namespace shoal::client
