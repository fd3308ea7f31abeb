#pragma once

#include <filesystem>
#include <string>

#include "client/portable/portable_archive.hpp"

namespace shoal::client {

/// A file that `shoal portable` has written, possibly on another architecture.
struct ArchiveFile {
    std::string machine;  ///< as `uname -m` prints it
    PortableArchive archive;
};

/// Runs nothing from the archive. Throws Error if it is none, or is for an unknown architecture.
ArchiveFile read_archive_file(const std::filesystem::path& path);

}  // namespace shoal::client
