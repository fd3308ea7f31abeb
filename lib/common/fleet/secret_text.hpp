#pragma once

#include <cstddef>
#include <string_view>

namespace shoal::fleet {

/// A fleet's secrets and tokens are this prefix and 64 hex digits, so that they can be recognised in any
/// file.
inline constexpr std::string_view kSecretPrefix = "shoal-secret-";
inline constexpr std::size_t kSecretLength = kSecretPrefix.size() + 64;

inline bool is_hex_of_length(std::string_view text, std::size_t length) {
    return text.size() == length && text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

inline bool is_secret(std::string_view text) {
    return text.starts_with(kSecretPrefix) &&
           is_hex_of_length(text.substr(kSecretPrefix.size()), kSecretLength - kSecretPrefix.size());
}

inline bool contains_secret(std::string_view text) {
    for (auto at = text.find(kSecretPrefix); at != std::string_view::npos;
         at = text.find(kSecretPrefix, at + 1))
        if (is_secret(text.substr(at, kSecretLength))) return true;
    return false;
}

}  // namespace shoal::fleet
