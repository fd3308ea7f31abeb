#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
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

/// An empty file that a host has created in a directory with the inode number of one of the origin's. Equal
/// numbers prove nothing, but the origin sees that file only if the two are one directory.
struct Probe {
    std::uint64_t level = 0;  ///< 0 for the source, 1 for its parent, and so on
    std::string name;
};

/// For the origin. It looks up no name that a probe cannot have.
bool sees_probe(std::filesystem::path source, const Probe& probe);

enum class Sameness { kDifferent, kUnproven, kSame };

/// Returns whether `destination` is the source itself. Throws Error (kFileSystem) if it contains the source
/// or is inside it.
/// @param files_only   no subdirectory is read or replaced, so that one may contain the other
/// @param origin_sees  null for an origin that answers no probe
Sameness compare_with_source(const SourceIdentity& source, const std::filesystem::path& destination,
                             bool files_only, const std::function<bool(const Probe&)>& origin_sees);

}  // namespace shoal::client::push
