#include "common/text/percent_encoding.hpp"

#include <fmt/format.h>

#include "common/text/text.hpp"

namespace shoal {

std::string percent_encoded(std::string_view text, std::string_view kept) {
    constexpr std::string_view kUnreserved =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";
    std::string out;
    for (const char c : text) {
        if (kUnreserved.contains(c) || kept.contains(c))
            out += c;
        else
            out += fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
    return out;
}

std::optional<std::string> percent_decoded(std::string_view text) {
    constexpr std::size_t kDigits = 2;
    std::string out;
    while (!text.empty()) {
        if (text.front() != '%') {
            out += text.front();
            text.remove_prefix(1);
            continue;
        }
        const auto byte =
            text.size() > kDigits ? parse_number<unsigned>(text.substr(1, kDigits), 16) : std::nullopt;
        if (!byte) return std::nullopt;
        out += static_cast<char>(*byte);
        text.remove_prefix(1 + kDigits);
    }
    return out;
}

}  // namespace shoal
