#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace shoal {

/// Two lower-case digits a byte.
std::string hex(std::string_view bytes);

/// The reverse, of digits in either letter case. False where they are not as many as `bytes` needs, or one is
/// none; `bytes` is then undefined.
bool read_hex(std::string_view digits, std::span<std::uint8_t> bytes);

template <std::size_t kSize>
std::optional<std::array<std::uint8_t, kSize>> from_hex(std::string_view digits) {
    std::array<std::uint8_t, kSize> bytes{};
    return read_hex(digits, bytes) ? std::optional(bytes) : std::nullopt;
}

}  // namespace shoal
