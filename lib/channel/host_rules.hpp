#pragma once

#include <optional>
#include <string>
#include <vector>

namespace shoal::channel {

/// The hosts that have this label follow the channel.
struct HostRule {
    std::string label;
    std::vector<std::string> files;  ///< globs for the part of each release that they take; empty: all of it

    bool operator==(const HostRule&) const = default;
};

inline constexpr std::size_t kMaxHostRules = 256;
inline constexpr std::size_t kMaxGlobs = 256;
inline constexpr std::size_t kMaxGlobBytes = 1024;

/// Returns what is wrong with these rules, or an empty string.
std::string host_rules_problem(const std::vector<HostRule>& rules);

/// Returns the sorted globs of all rules for these labels, or nothing if no rule applies. They are empty if
/// one of those rules takes all files.
std::optional<std::vector<std::string>> files_for(const std::vector<HostRule>& rules,
                                                  const std::vector<std::string>& labels);

}  // namespace shoal::channel
