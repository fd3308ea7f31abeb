#include "client/push/launch/inventory.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>
#include "common/base/error.hpp"
#include "common/net/host_list.hpp"
#include "common/posix/text_file.hpp"
#include "common/text/text.hpp"

namespace shoal::client::push {
namespace {

/// Splits at blanks outside quotes, removes the quotes, and stops at a comment.
std::vector<std::string> inventory_words(std::string_view line) {
    if (line.starts_with(';')) return {};
    std::vector<std::string> words{""};
    char quote = 0;
    for (const char c : line) {
        if (quote == 0 && c == '#') break;
        if (c == quote)
            quote = 0;
        else if (quote == 0 && (c == '"' || c == '\''))
            quote = c;
        else if (quote == 0 && (c == ' ' || c == '\t'))
            words.emplace_back();
        else
            words.back() += c;
    }
    std::erase(words, "");
    return words;
}

/// "[1-4]" and "[fd00::1]" are hosts.
bool is_section(std::string_view word) {
    return word.starts_with('[') && word.find(']') == word.size() - 1 && std::ranges::count(word, ':') < 2 &&
           word.find_first_not_of("[]0123456789,-:") != std::string_view::npos;
}

/// Rewrites Ansible's "[01:50]" as "[01-50]".
std::string with_slurm_ranges(std::string pattern) {
    for (auto open = pattern.find('['); open != std::string::npos; open = pattern.find('[', open + 1)) {
        const std::string range = pattern.substr(open + 1, pattern.find(']', open) - open - 1);
        if (std::ranges::count(range, ':') == 1) pattern[pattern.find(':', open)] = '-';
    }
    return pattern;
}

class Inventory {
  public:
    void add(const TextLine& line) {
        const std::vector<std::string> words = inventory_words(line.text);
        if (words.empty()) return;
        if (is_section(words[0])) {
            std::string_view title = std::string_view(words[0]).substr(1, words[0].size() - 2);
            group_ = take_until(title, ':');
            kind_ = title;
            if (!kind_.empty() && kind_ != "vars" && kind_ != "children")
                throw bad_line(line, "a section is [GROUP], [GROUP:vars] or [GROUP:children]");
            groups_.try_emplace(group_);
        } else if (kind_ == "vars") {
            assign(groups_[group_], fmt::format("{}", fmt::join(words, " ")), line);
        } else if (kind_ == "children") {
            groups_[words[0]].parents.insert(group_);
        } else {
            for (const ListedHost& host : parse_hosts(with_slurm_ranges(words[0]), SecondColumn::kSite)) {
                if (!hosts_.contains(host.name)) order_.push_back(host.name);
                if (order_.size() > kMaxHosts)
                    throw bad_line(line, fmt::format("there are more than {} hosts", kMaxHosts));
                hosts_[host.name].parents.insert(group_);
                for (std::size_t i = 1; i < words.size(); ++i) assign(hosts_[host.name], words[i], line);
            }
        }
    }

    std::vector<InventoryHost> hosts_of(const std::string& group) {
        if (!groups_.contains(group))
            throw Error(ExitCode::kUsage, "the host file", fmt::format("has no group '{}'", group));
        set_depths();
        std::vector<InventoryHost> hosts;
        for (const std::string& name : order_) {
            Ancestors ancestors{{0, "all"}};
            collect(hosts_.at(name), ancestors);
            if (!ancestors.contains({groups_.at(group).depth, group})) continue;
            hosts.push_back({name, hosts_.at(name).variables});
            for (const auto& ancestor : ancestors) {
                const auto& inherited = groups_.at(ancestor.second).variables;
                hosts.back().variables.insert(inherited.begin(), inherited.end());
            }
        }
        return hosts;
    }

  private:
    struct Entry {
        std::map<std::string, std::string> variables;
        std::set<std::string> parents;
        std::size_t depth = 1;
    };
    /// In Ansible's order of precedence: the deeper group, and then the later name.
    using Ancestors = std::set<std::pair<std::size_t, std::string>, std::greater<>>;

    /// It does not quote the line, which may hold a password.
    static Error bad_line(const TextLine& line, std::string_view why) {
        return {ExitCode::kUsage, fmt::format("line {} of the host file", line.number), why};
    }

    static void assign(Entry& entry, std::string_view text, const TextLine& line) {
        if (text.find('=') == std::string_view::npos) throw bad_line(line, "KEY=VALUE was expected");
        const std::string key(trimmed(take_until(text, '=')));
        entry.variables[key] = trimmed(text);
    }

    void set_depths() {
        groups_.at("all").depth = 0;
        for (bool changed = true; std::exchange(changed, false);) {
            for (auto& [name, group] : groups_) {
                for (const std::string& parent : group.parents) {
                    if (group.depth > groups_.at(parent).depth) continue;
                    group.depth = groups_.at(parent).depth + 1;
                    changed = true;
                }
                if (group.depth > groups_.size())
                    throw Error(ExitCode::kUsage, "the host file", "has a group that contains itself");
            }
        }
    }

    void collect(const Entry& entry, Ancestors& ancestors) const {
        for (const std::string& parent : entry.parents)
            if (ancestors.emplace(groups_.at(parent).depth, parent).second)
                collect(groups_.at(parent), ancestors);
    }

    std::map<std::string, Entry> groups_{{"all", Entry()}, {"ungrouped", Entry()}};
    std::map<std::string, Entry> hosts_;
    std::vector<std::string> order_;
    std::string group_ = "ungrouped";  ///< of the current section
    std::string kind_;
};

}  // namespace

bool is_inventory(std::string_view text) {
    bool found = false;
    for_each_entry(text, [&](const TextLine& line) {
        for (const std::string& word : inventory_words(line.text))
            found = found || is_section(word) || word.find('=') != std::string::npos;
    });
    return found;
}

std::vector<InventoryHost> parse_inventory(std::string_view text, const std::string& group) {
    Inventory inventory;
    for_each_entry(text, [&](const TextLine& line) { inventory.add(line); });
    return inventory.hosts_of(group);
}

}  // namespace shoal::client::push
