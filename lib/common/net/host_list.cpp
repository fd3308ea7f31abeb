#include "common/net/host_list.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "common/base/error.hpp"
#include "common/posix/text_file.hpp"
#include "common/text/text.hpp"

namespace shoal {
namespace {

Error bad_host(std::string_view text, std::string_view why) {
    return {ExitCode::kUsage, fmt::format("the host '{}'", text), why, "write hosts like 'gpu[01-64],other'"};
}

void require_few_hosts(std::size_t count) {
    if (count > kMaxHosts)
        throw Error(ExitCode::kUsage, "the host list", fmt::format("names more than {} hosts", kMaxHosts),
                    "check the ranges, or divide the list");
}

/// In a URL or the path of a socket, commas and brackets are ordinary characters.
bool has_path(std::string_view text) {
    return text.contains('/');
}

/// "08-10,3" becomes 08, 09, 10 and 3.
std::vector<std::string> expand_ranges(std::string_view ranges, std::string_view pattern) {
    if (std::ranges::count(ranges, ':') > 1) return {fmt::format("[{}]", ranges)};  // an IPv6 address
    std::vector<std::string> numbers;
    for (const std::string_view range : split_at(ranges, ',')) {
        const std::vector<std::string_view> ends = split_at(range, '-');
        const auto first = parse_number<std::uint32_t>(ends.front());
        const auto last = parse_number<std::uint32_t>(ends.back());
        if (ends.size() > 2 || !first || !last || *first > *last)
            throw bad_host(pattern, fmt::format("'{}' is not a number or an ascending range", range));
        require_few_hosts(numbers.size() + (*last - *first));
        for (std::uint64_t number = *first; number <= *last; ++number)
            numbers.push_back(fmt::format("{:0{}}", number, ends.front().size()));
    }
    return numbers;
}

std::vector<std::string> expand_pattern(std::string_view pattern) {
    if (pattern.starts_with("unix:") || has_path(pattern)) return {std::string(pattern)};
    std::vector<std::string> names{""};
    for (std::string_view rest = pattern; !rest.empty();) {
        const std::size_t open = rest.find('[');
        for (std::string& name : names) name += rest.substr(0, open);
        if (open == std::string_view::npos) break;
        const std::size_t close = rest.find(']', open);
        if (close == std::string_view::npos) throw bad_host(pattern, "has a '[' without a ']'");
        const auto numbers = expand_ranges(rest.substr(open + 1, close - open - 1), pattern);
        require_few_hosts(names.size() * numbers.size());
        std::vector<std::string> longer;
        for (const std::string& name : names)
            for (const std::string& number : numbers) longer.push_back(name + number);
        names = std::move(longer);
        rest.remove_prefix(close + 1);
    }
    return names;
}

/// Splits at commas and white space outside brackets.
std::vector<std::string> split_patterns(std::string_view list) {
    if (has_path(list)) return {std::string(list)};
    std::vector<std::string> patterns{""};
    bool in_brackets = false;
    for (const char c : list) {
        in_brackets = c == '[' || (in_brackets && c != ']');
        const bool blank = trimmed({&c, 1}).empty() && !patterns.back().starts_with("unix:");
        if (!in_brackets && (c == ',' || blank))
            patterns.emplace_back();
        else
            patterns.back() += c;
    }
    std::erase(patterns, "");
    return patterns;
}

std::vector<std::string> expand_list(std::string_view list) {
    std::vector<std::string> all;
    for (const std::string& pattern : split_patterns(list)) {
        const std::vector<std::string> names = expand_pattern(trimmed(pattern));
        all.insert(all.end(), names.begin(), names.end());
        if (names.size() > 1) require_few_hosts(all.size());
    }
    return all;
}

/// Splits at blanks outside quotes, removes the quotes, and stops at a comment.
std::vector<std::string> words_of_line(std::string_view line) {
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

/// A URL may contain '=' too.
bool is_variable(std::string_view word) {
    return word.find('=') < word.find_first_of(":/");
}

/// Rewrites Ansible's "[01:50]" as "[01-50]".
std::string with_slurm_ranges(std::string pattern) {
    for (auto open = pattern.find('['); open != std::string::npos; open = pattern.find('[', open + 1)) {
        const std::string range = pattern.substr(open + 1, pattern.find(']', open) - open - 1);
        if (std::ranges::count(range, ':') == 1) pattern[pattern.find(':', open)] = '-';
    }
    return pattern;
}

/// Ansible's INI format with several hosts on a line, which includes the plain files of other tools.
class HostFile {
  public:
    void add(const TextLine& line) {
        const std::vector<std::string> words = words_of_line(line.text);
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
            add_hosts(words, line);
        }
    }

    std::vector<ListedHost> hosts_of(const std::string& group) {
        if (!groups_.contains(group))
            throw Error(ExitCode::kUsage, "the host file", fmt::format("has no group '{}'", group));
        set_depths();
        std::vector<ListedHost> hosts;
        for (const std::string& name : order_) {
            Ancestors ancestors{{0, "all"}};
            collect(hosts_.at(name), ancestors);
            if (!ancestors.contains({groups_.at(group).depth, group})) continue;
            hosts.push_back({name, hosts_.at(name).variables});
            for (const auto& ancestor : ancestors) {
                const auto& inherited = groups_.at(ancestor.second).variables;
                hosts.back().variables.insert(inherited.begin(), inherited.end());
            }
            hosts.back().is_bare_line =
                hosts.back().variables.empty() && hosts_.at(name).parents.contains("ungrouped");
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
        if (!text.contains('=')) throw bad_line(line, "KEY=VALUE was expected");
        const std::string key(trimmed(take_until(text, '=')));
        entry.variables[key] = trimmed(text);
    }

    void add_hosts(const std::vector<std::string>& words, const TextLine& line) {
        const auto variables = std::ranges::find_if(words, is_variable);
        if (variables == words.begin()) throw bad_line(line, "a host was expected before KEY=VALUE");
        for (auto word = words.begin(); word != variables; ++word) {
            const std::vector<std::string> names = expand_list(with_slurm_ranges(*word));
            for (const std::string& name : names) {
                if (!hosts_.contains(name)) order_.push_back(name);
                Entry& host = hosts_[name];
                host.parents.insert(group_);
                for (auto variable = variables; variable != words.end(); ++variable)
                    assign(host, *variable, line);
            }
            if (names.size() > 1) require_few_hosts(order_.size());
        }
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

/// FILE or FILE:GROUP. A shell does not expand the '~' in "@~/hosts".
std::vector<ListedHost> hosts_in_file(std::string path) {
    constexpr std::size_t kMaxBytes = 16u << 20;
    if (const char* const home = std::getenv("HOME"); home != nullptr && path.starts_with("~/"))
        path.replace(0, 1, home);
    std::string group = "all";
    std::error_code unknown;
    if (const auto colon = path.rfind(':');
        colon != std::string::npos && !std::filesystem::exists(path, unknown) && colon + 1 < path.size()) {
        group = path.substr(colon + 1);
        path.resize(colon);
    }
    HostFile file;
    for_each_entry(read_text_file(path, kMaxBytes), [&](const TextLine& line) { file.add(line); });
    return file.hosts_of(group);
}

/// A name without the digits at its end.
std::string_view stem_of(std::string_view name) {
    return name.substr(0, name.find_last_not_of("0123456789") + 1);
}

}  // namespace

std::string ListedHost::variable(const std::string& key) const {
    const auto found = variables.find(key);
    return found == variables.end() ? std::string() : found->second;
}

std::vector<ListedHost> read_hosts(const std::vector<std::string>& lists) {
    std::vector<ListedHost> hosts;
    std::set<std::string> seen;
    const auto add = [&](ListedHost host) {
        if (seen.insert(host.name).second) hosts.push_back(std::move(host));
    };
    for (const std::string& list : lists) {
        if (list.starts_with('@') && list != "@")
            for (ListedHost& host : hosts_in_file(list.substr(1))) add(std::move(host));
        else
            for (std::string& name : expand_list(list)) add({std::move(name)});
    }
    return hosts;
}

std::string compress_hosts(const std::vector<std::string>& hosts) {
    std::vector<std::string> patterns;
    for (std::size_t next = 0; next < hosts.size();) {
        const std::size_t begin = next;
        const std::string_view stem = stem_of(hosts[begin]);
        std::vector<std::string> ranges;
        while (next < hosts.size() && stem_of(hosts[next]) == stem) {
            const std::string first = hosts[next].substr(stem.size());
            const auto start = parse_number<std::uint32_t>(first);
            if (!start) break;
            std::uint64_t last = *start;
            const auto digits = [&](std::uint64_t n) { return fmt::format("{:0{}}", n, first.size()); };
            for (++next; next < hosts.size() && hosts[next] == std::string(stem) + digits(last + 1); ++next)
                ++last;
            ranges.push_back(last == *start ? first : first + "-" + digits(last));
        }
        next = std::max(next, begin + 1);
        patterns.push_back(next == begin + 1 ? hosts[begin]
                                             : fmt::format("{}[{}]", stem, fmt::join(ranges, ",")));
    }
    return fmt::format("{}", fmt::join(patterns, ","));
}

}  // namespace shoal
