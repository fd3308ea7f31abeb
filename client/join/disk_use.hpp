#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "client/remote/rpc_client.hpp"

namespace shoal::client::join {

/// Something that shoal has stored on this host.
struct StoredItem {
    std::string kind;  ///< "releases", "release", "download", "unfinished", "extra", "cache" or "program"
    std::filesystem::path path;
    std::uint64_t bytes = 0;  ///< a file with several names counts for the first item that has one
    std::string kept{};       ///< why it is needed; empty: it is not
    /// For an item that is not needed. Returns false if it is in use after all. Throws Error.
    std::function<bool()> remove{};
};

/// Returns what the local daemon has stored. `daemon` outlives the result. Throws Error.
std::vector<StoredItem> items_of_daemon(const remote::RpcAddress& daemon);

/// Returns this user's caches and installed copies, and what `get` and `push` have left in the directories
/// and up to three levels below them.
std::vector<StoredItem> items_of_user(const std::vector<std::filesystem::path>& directories);

}  // namespace shoal::client::join
