#include "common/text/printable.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/locale/utf.hpp>

namespace shoal {
namespace {

bool is_control(std::uint32_t c) {
    return c < 0x20 || (c >= 0x7f && c < 0xa0);
}

bool turns_direction(std::uint32_t c) {
    return c == 0x061c || c == 0x200e || c == 0x200f || (c >= 0x202a && c <= 0x202e) ||
           (c >= 0x2066 && c <= 0x2069);
}

/// U+2028 and U+2029.
bool breaks_line(std::uint32_t c) {
    return c == 0x2028 || c == 0x2029;
}

}  // namespace

std::uint32_t take_code_point(std::string_view& text) {
    namespace utf = boost::locale::utf;
    const char* next = text.data();
    const utf::code_point value = utf::utf_traits<char>::decode(next, text.data() + text.size());
    const bool is_valid = value != utf::illegal && value != utf::incomplete;
    text.remove_prefix(is_valid ? static_cast<std::size_t>(next - text.data()) : 1);
    return is_valid ? value : kNoCodePoint;
}

std::string printable(std::string_view text, std::size_t most) {
    if (text.size() <= most && std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; }))
        return std::string(text);
    std::string out;
    for (std::size_t shown = 0; !text.empty(); ++shown) {
        if (shown == most) return out + "...";
        const std::string_view before = text;
        const std::uint32_t c = take_code_point(text);
        if (c == kNoCodePoint || is_control(c)) {
            for (const char byte : before.substr(0, before.size() - text.size()))
                out += fmt::format("\\x{:02x}", static_cast<unsigned char>(byte));
        } else if (turns_direction(c) || breaks_line(c)) {
            out += fmt::format("\\u{:04x}", c);
        } else {
            out += before.substr(0, before.size() - text.size());
        }
    }
    return out;
}

}  // namespace shoal
