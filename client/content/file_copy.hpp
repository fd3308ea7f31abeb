#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "manifest/create.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

/// Copies the manifest's files from below `from` to below `to`, as reflinks if possible, and gives them the
/// manifest's sizes. A file that exists is only extended. Files that are missing or unreadable at `from` are
/// skipped, so the caller verifies the result. Throws Error: kFileSystem, or kInterrupted once `progress`
/// returns false.
void copy_content(const manifest::Manifest& manifest, const std::filesystem::path& from,
                  const std::filesystem::path& to, const manifest::CreateProgressFunction& progress);

/// Throws Error (kFileSystem, ENOSPC) if the rest of the content does not fit at `to`. It leaves the check to
/// the download if the file system has reflinks, because copies may then take no space.
void require_space_for_copy(const manifest::Manifest& manifest, const std::filesystem::path& to);

/// Gives the empty file `to` the content of `from` in one step, without a copy of its blocks (FICLONE).
/// False, with errno, where their file system cannot.
bool clone_file(int from, int to);

/// Creates `to` as a reflink of `from`. Returns false, and leaves no file, if that is not possible.
bool reflink_file(const std::filesystem::path& from, const std::filesystem::path& to);

/// Tries a reflink between two files without a name, and so changes nothing in `directory`.
bool supports_reflinks(const std::filesystem::path& directory);

/// Copies at most `size` bytes into a file of that size. Throws Error as copy_content(), also for an
/// unreadable file.
void copy_file_start(const std::filesystem::path& from, const std::filesystem::path& to, std::uint64_t size,
                     const manifest::CreateProgressFunction& progress);

/// Bytes of one file to a place in another, which is made where it is not there. The file system shares them
/// between both where it can. Throws Error (kFileSystem).
void copy_range(const std::filesystem::path& from, std::uint64_t from_offset, const std::filesystem::path& to,
                std::uint64_t to_offset, std::uint64_t bytes);

}  // namespace shoal::client
