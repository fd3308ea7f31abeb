#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

/// Host lists in the notation of Slurm and pdsh: "gpu[01-64,70],user@other". docs/input.md has the grammar.
namespace shoal {

inline constexpr std::size_t kMaxHosts = 20'000;
inline constexpr std::size_t kMaxHostFileBytes = 16u << 20;

struct ListedHost {
    std::string name;  ///< the caller checks whether it can use this name or address
    std::string site;
};

/// What the text after the first hosts of a file's line is. "a b" alone does not show which was meant.
enum class SecondColumn {
    kSite,
    kSiteIfShared  ///< sites if different hosts have the same one, as after a range; otherwise more hosts
};

/// Expands lists in their order, and drops repeated names. "@FILE" stands for the lists in that file. Throws
/// Error: kUsage for a malformed range and for ranges that exceed kMaxHosts, and kFileSystem.
std::vector<ListedHost> read_hosts(const std::vector<std::string>& lists, SecondColumn second);
/// The same for the text of one file. A name appears once for each of its sites.
std::vector<ListedHost> parse_hosts(std::string_view text, SecondColumn second);

/// The reverse: joins consecutive names into ranges.
std::string compress_hosts(const std::vector<std::string>& hosts);

}  // namespace shoal
