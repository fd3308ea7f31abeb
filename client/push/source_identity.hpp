#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

/// Recognises the source of a push from a host that can write to it: the origin's own machine, or one that
/// shares a file system with it. Paths do not tell, because they differ between mounts.
namespace shoal::client::push {

struct FileIdentity {
    std::uint64_t device = 0;
    std::uint64_t inode = 0;
    std::int64_t modified_ns = 0;
    bool local = false;  ///< its file system is of a kind that is not mounted over a network
};

struct SourceIdentity {
    std::string boot;  ///< device numbers are comparable only within one boot of one machine
    FileIdentity root;
    std::vector<FileIdentity> ancestors;
};

/// @param source  a canonical path. Throws Error (kFileSystem).
SourceIdentity identify_source(const std::filesystem::path& source);

/// Returns whether `destination` is the source itself. Throws Error (kFileSystem) if it contains the source
/// or is inside it.
/// @param files_only  no subdirectory is read or replaced, so that one may contain the other
bool is_the_source(const SourceIdentity& source, const std::filesystem::path& destination,
                   bool files_only = false);

}  // namespace shoal::client::push
