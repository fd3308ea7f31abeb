#include "manifest/path_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "common/text/printable.hpp"
#include "common/text/text.hpp"

namespace shoal::manifest {
namespace {

/// They turn the direction of writing, so that "exe.txt" can be a program.
bool is_direction_mark(std::uint32_t c) {
    return (c >= 0x202a && c <= 0x202e) || c == 0x200e || c == 0x200f;
}

}  // namespace

std::optional<std::string> name_problem(std::string_view name) {
    if (name.empty()) return "is empty";
    if (name == "." || name == "..") return fmt::format("is '{}'", name);
    if (name.size() > kMaxNameBytes) return fmt::format("is longer than {} bytes", kMaxNameBytes);
    while (!name.empty()) {
        if (const char plain = name.front(); plain >= ' ' && plain <= '~' && plain != '/' && plain != '\\') {
            name.remove_prefix(1);
            continue;
        }
        const std::uint32_t c = take_code_point(name);
        if (c == kNoCodePoint) return "is not valid UTF-8";
        if (c == 0) return "contains a NUL byte";
        if (c < 0x20) return "contains a control character";
        if (c == '/' || c == '\\') return fmt::format("contains '{}'", static_cast<char>(c));
        if (is_direction_mark(c)) return "contains a bidirectional control character";
    }
    return std::nullopt;
}

std::vector<std::string_view> split_path(std::string_view path) {
    return split_at(path, '/');
}

bool path_less(std::string_view left, std::string_view right) {
    // Comparing as if '/' were below every other byte is comparing element by element.
    const auto rank = [](char c) { return c == '/' ? 0 : static_cast<unsigned char>(c) + 1; };
    const auto [a, b] = std::mismatch(left.begin(), left.end(), right.begin(), right.end());
    return b != right.end() && (a == left.end() || rank(*a) < rank(*b));
}

std::string link_target(const std::filesystem::path& path, const std::filesystem::path& target) {
    std::string inside = (path.parent_path() / target).lexically_normal().string();
    if (inside.size() > 1 && inside.ends_with('/')) inside.pop_back();
    return inside;
}

std::string link_text(const std::filesystem::path& path, const std::filesystem::path& target) {
    return target.lexically_relative(path.parent_path()).string();
}

bool link_stays_inside(std::string_view path, std::string_view text,
                       const std::function<bool(const std::string&)>& is_directory) {
    if (text.starts_with('/')) return false;
    const auto parent_of = [](std::string_view one) {
        const std::size_t slash = one.rfind('/');
        return std::string(one.substr(0, slash == std::string_view::npos ? 0 : slash));
    };
    std::string current = parent_of(path);
    for (const std::string_view element : split_path(text)) {
        if (element == "..") {
            if (current.empty() || !is_directory(current)) return false;
            current = parent_of(current);
        } else if (!element.empty() && element != ".") {
            current.append(current.empty() ? "" : "/").append(element);
        }
    }
    return true;
}

bool is_working_directory(std::string_view name) {
    constexpr std::string_view kPrefix = ".shoal-";
    constexpr std::size_t kMinHashDigits = 16;
    if (!name.starts_with(kPrefix)) return false;
    const bool of_push = name.starts_with(kPushRecordPrefix);
    name.remove_prefix(of_push ? kPushRecordPrefix.size() : kPrefix.size());
    if (of_push) name = name.substr(0, name.find(".work"));
    return name.starts_with("snapshot-") ||
           (name.size() >= kMinHashDigits && name.find_first_not_of("0123456789abcdef") == name.npos);
}

bool is_utf8(std::string_view text) {
    while (!text.empty()) {
        if (take_code_point(text) == kNoCodePoint) return false;
    }
    return true;
}

}  // namespace shoal::manifest
