#pragma once

#include "client/send/local_copy.hpp"

namespace shoal::client {

/// The directory in which `push` and `publish` keep one LocalCopy for each source on a server.
struct DownloadCache {
    std::filesystem::path directory;                ///< empty: "downloads" in the user's cache
    std::uint64_t limit = std::uint64_t{50} << 30;  ///< bytes; copies in use may exceed it

    /// The directory of a copy, which may not exist. Throws Error if the user has no cache directory.
    [[nodiscard]] std::filesystem::path entry(const std::string& key) const;
    /// Deletes the least recently used other copies until this one fits into the limit and the file system.
    void make_room(const LocalCopy& copy) const;
};

}  // namespace shoal::client
