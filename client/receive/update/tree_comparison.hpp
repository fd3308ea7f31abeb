#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "common/posix/file_stamp.hpp"
#include "manifest/create.hpp"

/// Finds what an update leaves in place by comparing a completely staged version with the existing tree.
namespace shoal::client {

/// The stamps that existing files had before they were read, by their relative paths.
using UnchangedFiles = std::map<std::string, FileStamp, std::less<>>;

/// Returns false if either file cannot be read. Throws Error (kInterrupted) once `progress` returns false.
bool have_equal_bytes(const std::filesystem::path& one, const std::filesystem::path& other,
                      const manifest::CreateProgressFunction& progress);

/// Returns the regular files below `live` that have the bytes of the manifest's files below `staged`. It
/// throws as have_equal_bytes() does, and may run on any thread.
UnchangedFiles find_unchanged_files(const manifest::Manifest& manifest, const std::filesystem::path& staged,
                                    const std::filesystem::path& live,
                                    const manifest::CreateProgressFunction& progress);

}  // namespace shoal::client
