#include "client/push/host_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string_view>

#include "common/base/error.hpp"
#include "common/posix/text_file.hpp"
#include "common/text/text.hpp"

namespace shoal::client::push {
namespace {

constexpr std::string_view kDigits = "0123456789";

Error bad_host(std::string_view text, std::string_view why) {
    return {ExitCode::kUsage, fmt::format("the host '{}'", text), why,
            "write hosts like 'gpu[01-64],user@other'"};
}

void require_few_hosts(std::size_t count) {
    if (count > kMaxHosts)
        throw Error(ExitCode::kUsage, "--hosts", fmt::format("names more than {} hosts", kMaxHosts),
                    "check the ranges, or divide the list");
}

void require_host_name(std::string_view name) {
    constexpr std::string_view kAllowed = "abcdefghijklmnopqrstuvwxyz0123456789._-:";
    const std::vector<std::string_view> parts = split_at(name, '@');
    if (parts.size() > 2) throw bad_host(name, "has more than one '@'");
    for (const std::string_view part : parts) {
        if (part.empty()) throw bad_host(name, "has an empty user or host name");
        if (part.starts_with('-')) throw bad_host(name, "a name must not begin with '-'");
        if (lower_case(part).find_first_not_of(kAllowed) != std::string::npos)
            throw bad_host(name, "a name may contain only letters, digits and . _ - :");
    }
}

/// "08-10,3" becomes 08, 09, 10 and 3.
std::vector<std::string> expand_ranges(std::string_view ranges, std::string_view pattern) {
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
    std::vector<std::string> patterns{""};
    bool in_brackets = false;
    for (const char c : list) {
        in_brackets = c == '[' || (in_brackets && c != ']');
        if (!in_brackets && (c == ',' || c == ' ' || c == '\t' || c == '\n'))
            patterns.emplace_back();
        else
            patterns.back() += c;
    }
    std::erase(patterns, "");
    return patterns;
}

std::string read_host_file(const std::string& path) {
    constexpr std::size_t kMaxBytes = 4u << 20;
    std::string list;
    for_each_entry(read_text_file(path, kMaxBytes),
                   [&](const TextLine& line) { list.append(line.before_comment()).append("\n"); });
    return list;
}

/// A name without the digits at its end.
std::string_view stem_of(std::string_view name) {
    return name.substr(0, name.find_last_not_of(kDigits) + 1);
}

}  // namespace

std::vector<std::string> expand_hosts(const std::vector<std::string>& lists) {
    std::vector<std::string> hosts;
    std::set<std::string> seen;
    for (const std::string& list : lists) {
        const std::string text = list.starts_with('@') ? read_host_file(list.substr(1)) : list;
        for (const std::string& pattern : split_patterns(text)) {
            for (std::string& name : expand_pattern(pattern)) {
                require_host_name(name);
                if (seen.insert(name).second) hosts.push_back(std::move(name));
            }
            require_few_hosts(hosts.size());
        }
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

}  // namespace shoal::client::push
