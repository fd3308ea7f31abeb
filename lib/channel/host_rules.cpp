#include "channel/host_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "channel/wave.hpp"
#include "common/text/printable.hpp"

namespace shoal::channel {

std::string host_rules_problem(const std::vector<HostRule>& rules) {
    if (rules.size() > kMaxHostRules) return fmt::format("it has more than {} labels", kMaxHostRules);
    for (const HostRule& rule : rules) {
        if (const std::string problem = label_problem(rule.label); !problem.empty())
            return fmt::format("the label '{}' {}", printable(rule.label), problem);
        const auto is_invalid = [](const std::string& glob) {
            return glob.empty() || glob.size() > kMaxGlobBytes || printable(glob) != glob;
        };
        if (rule.files.size() > kMaxGlobs || std::ranges::any_of(rule.files, is_invalid))
            return fmt::format("the label '{}' may have {} patterns, each of 1 to {} printable bytes",
                               rule.label, kMaxGlobs, kMaxGlobBytes);
    }
    return {};
}

std::optional<std::vector<std::string>> files_for(const std::vector<HostRule>& rules,
                                                  const std::vector<std::string>& labels) {
    std::set<std::string> globs;
    for (const HostRule& rule : rules) {
        if (!std::ranges::contains(labels, rule.label)) continue;
        if (rule.files.empty()) return rule.files;
        globs.insert(rule.files.begin(), rule.files.end());
    }
    if (globs.empty()) return std::nullopt;
    return std::vector(globs.begin(), globs.end());
}

}  // namespace shoal::channel
