#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "manifest/create.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

/// Fills `to` (the content's root, which must not be there yet) with what an older version of the content at
/// `from` has at the same places; sizes are made right. Files are copied as reflinks where the file system
/// can, so unchanged data takes no space, and `from` is never written to. What is not good is found by
/// good_pieces() afterwards. Files that are not there are left out.
/// Throws Error: kFileSystem where `from` is not there or the copy fails, kInterrupted once `progress`
/// returns false.
void reuse_content(const manifest::Manifest& manifest, const std::filesystem::path& from,
                   const std::filesystem::path& to, const manifest::CreateProgressFunction& progress);

/// Gives the empty file `to` the content of `from` in one step, without a copy of its blocks (FICLONE).
/// False, with errno, where their file system cannot.
bool clone_file(int from, int to);

/// Creates `to` as a reflink of `from`. Returns false, and leaves no file, if that is not possible.
bool reflink_file(const std::filesystem::path& from, const std::filesystem::path& to);

/// Copies at most `size` bytes into a file of that size. Throws Error as reuse_content().
void copy_file_start(const std::filesystem::path& from, const std::filesystem::path& to, std::uint64_t size,
                     const manifest::CreateProgressFunction& progress);

/// Bytes of one file to a place in another, which is made where it is not there. The file system shares them
/// between both where it can. Throws Error (kFileSystem).
void copy_range(const std::filesystem::path& from, std::uint64_t from_offset, const std::filesystem::path& to,
                std::uint64_t to_offset, std::uint64_t bytes);

}  // namespace shoal::client
