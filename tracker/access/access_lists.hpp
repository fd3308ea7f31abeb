#pragma once

#include <filesystem>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "tracker/model/id.hpp"

/// What the bearer of a token may do with channels; each role includes those before it.
enum class Role {
    kNone,
    kRead,     ///< see which hosts have what, and what was done
    kReport,   ///< report a host's state: the role of a fleet's hosts
    kPublish,  ///< say which release is the current one; its signatures are asked for all the same
    kOperate   ///< register and remove channels and torrents: the admin token's
};

struct Token {
    Role role = Role::kNone;
    std::string secret;
    std::string name;  ///< of who has it
};

/// The files that say who may do what. '#' begins a comment, empty lines are skipped. The functions throw
/// Error: kFileSystem, or kUsage with the number of the line that is wrong.
namespace shoal::tracker {

/// `INFO_HASH [anything]`: 40 hex digits (of a v2 torrent also 64, of which the tracker protocol uses 40).
std::unordered_set<InfoHash> read_allow_list(const std::filesystem::path& file);

/// `KEY NAME`, key -> name. A key has 8 to 64 letters, digits, '-' or '_'.
std::unordered_map<std::string, std::string> read_keys(const std::filesystem::path& file);

/// `ROLE TOKEN NAME`, with the roles "read", "publish" and "operate". A token has 8 to 64 letters, digits,
/// '-' or '_'.
std::vector<Token> read_tokens(const std::filesystem::path& file);

}  // namespace shoal::tracker
