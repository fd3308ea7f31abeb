#include "common/net/host_list.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>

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
    return text.find('/') != std::string_view::npos;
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

struct HostLine {
    std::string list;
    std::string site;
};

/// The site begins after the first blank that is not next to a comma.
HostLine split_host_line(std::string_view line) {
    for (auto at = line.find_first_of(" \t"); at != line.npos; at = line.find_first_of(" \t", at + 1)) {
        const std::string_view list = trimmed(line.substr(0, at));
        const std::string_view site = trimmed(line.substr(at));
        if (!list.ends_with(',') && !site.starts_with(',')) return {std::string(list), std::string(site)};
    }
    return {std::string(line), {}};
}

bool share_a_site(const std::vector<HostLine>& lines) {
    std::map<std::string_view, std::string_view> first_lists;
    return std::ranges::any_of(lines, [&](const HostLine& line) {
        return !line.site.empty() && first_lists.emplace(line.site, line.list).first->second != line.list;
    });
}

std::vector<HostLine> host_lines(std::string_view text, SecondColumn second) {
    std::vector<HostLine> lines;
    for_each_entry(text, [&](const TextLine& line) {
        lines.push_back(split_host_line(line.text.substr(0, line.text.find('#'))));
    });
    if (second == SecondColumn::kSiteIfShared && !share_a_site(lines))
        for (HostLine& line : lines)
            if (!line.site.empty()) line = {line.list + "," + line.site, {}};
    constexpr std::string_view kZone = "zone=";
    for (HostLine& line : lines)
        if (line.site.starts_with(kZone)) line.site.erase(0, kZone.size());
    return lines;
}

/// Appends the hosts for which `is_new` returns true.
template <typename IsNew>
void append_hosts(const std::vector<HostLine>& lines, std::vector<ListedHost>& hosts, const IsNew& is_new) {
    for (const HostLine& line : lines) {
        for (const std::string& pattern : split_patterns(line.list)) {
            const std::vector<std::string> names = expand_pattern(trimmed(pattern));
            for (const std::string& name : names)
                if (is_new(name, line.site)) hosts.push_back({name, line.site});
            if (names.size() > 1) require_few_hosts(hosts.size());
        }
    }
}

/// A name without the digits at its end.
std::string_view stem_of(std::string_view name) {
    return name.substr(0, name.find_last_not_of("0123456789") + 1);
}

}  // namespace

std::vector<ListedHost> read_hosts(const std::vector<std::string>& lists, SecondColumn second) {
    std::vector<ListedHost> hosts;
    std::set<std::string> seen;
    for (const std::string& list : lists) {
        const auto lines = list.starts_with('@') && list != "@"
                               ? host_lines(read_text_file(list.substr(1), kMaxHostFileBytes), second)
                               : std::vector{HostLine{list, {}}};
        append_hosts(lines, hosts, [&](const auto& name, const auto&) { return seen.insert(name).second; });
    }
    return hosts;
}

std::vector<ListedHost> parse_hosts(std::string_view text, SecondColumn second) {
    std::vector<ListedHost> hosts;
    std::set<std::pair<std::string, std::string>> seen;
    append_hosts(host_lines(text, second), hosts,
                 [&](const auto& name, const auto& site) { return seen.emplace(name, site).second; });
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
