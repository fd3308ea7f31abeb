#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

/// Host lists in the notation of Slurm and pdsh: "gpu[01-64,70],user@other". docs/input.md has the grammar.
namespace shoal {

inline constexpr std::size_t kMaxHosts = 20'000;

struct ListedHost {
    std::string name;  ///< the caller checks whether it can use this name or address
    std::map<std::string, std::string> variables{};  ///< the KEY=VALUE words of its lines and groups
    bool is_bare_line = false;  ///< it is from a file that gives it no group and no variable

    /// Returns an empty string for a variable that is not set.
    [[nodiscard]] std::string variable(const std::string& key) const;
};

/// Expands lists in their order, and drops repeated names. "@FILE" stands for the hosts in that file, and
/// "@FILE:GROUP" for those of one group. Throws Error: kUsage for a malformed range or line and for ranges
/// that exceed kMaxHosts, and kFileSystem.
std::vector<ListedHost> read_hosts(const std::vector<std::string>& lists);

/// The reverse: joins consecutive names into ranges.
std::string compress_hosts(const std::vector<std::string>& hosts);

}  // namespace shoal
