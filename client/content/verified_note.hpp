#pragma once

#include <filesystem>
#include <string>

#include "client/content/content_watch.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

/// Differs after each start of the machine; empty where the system does not tell.
std::string boot_of_machine();
/// Returns whether this is known to be the present result of boot_of_machine().
bool is_current_boot(const std::string& boot);

/// Notes at content that was verified and has just got its place that this is so: in the extended attribute
/// `user.shoal.verified` of its file or folder. Where the file system takes none, nothing is noted.
/// The note describes the files as they were at the start of `verified`, so a write since then voids it.
void note_verified(const manifest::Manifest& manifest, const std::filesystem::path& content,
                   const ContentWatch& verified);

/// Was that noted for this torrent, and did nobody write to the content since? A copy of it, and content from
/// before the machine was started anew, which may not have reached the disk, are not believed.
bool is_noted_verified(const manifest::Manifest& manifest, const std::filesystem::path& content);

}  // namespace shoal::client
