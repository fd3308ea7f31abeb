#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

/// Numbers as networks write them: the highest byte first.
namespace shoal {

template <class Number>
void append_big_endian(std::string& out, Number number) {
    std::array<char, sizeof(Number)> bytes;
    for (std::size_t i = 0; i < bytes.size(); ++i)
        bytes[i] = static_cast<char>((number >> (8 * (bytes.size() - 1 - i))) & 0xff);
    out.append(bytes.data(), bytes.size());
}

/// @param bytes  at least as many as a Number has
template <class Number>
Number read_big_endian(std::string_view bytes) {
    std::uint64_t number = 0;
    for (std::size_t i = 0; i < sizeof(Number); ++i)
        number = number << 8 | static_cast<std::uint8_t>(bytes[i]);
    return static_cast<Number>(number);
}

}  // namespace shoal
