#pragma once

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

/// Letters, blanks and numbers as protocols and options write them: ASCII, whatever the locale.
namespace shoal {

constexpr char lower_case(char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c + ('a' - 'A')) : c;
}
std::string lower_case(std::string_view text);
std::string upper_case(std::string_view text);

inline bool equal_ignoring_case(std::string_view a, std::string_view b) {
    return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                      [](char x, char y) { return lower_case(x) == lower_case(y); });
}

/// Without the blanks, tabs and line ends around it.
std::string_view trimmed(std::string_view text);

/// Removes the text up to the first separator, and that separator, and returns it. Without one it takes all.
std::string_view take_until(std::string_view& text, char separator);
/// The parts between separators, including empty ones; at least one.
std::vector<std::string_view> split_at(std::string_view text, char separator);

/// Nothing unless all of `text` is one number that fits. No blanks and no '+'.
template <class Number>
std::optional<Number> parse_number(std::string_view text, int base = 10) {
    Number number{};
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base);
    if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    return number;
}

}  // namespace shoal
