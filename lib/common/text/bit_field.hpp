#pragma once

#include <string>
#include <string_view>
#include <vector>

/// Bits as BEP 3 packs them: the first one is the highest bit of the first byte.
namespace shoal {

inline std::string pack_bits(const std::vector<bool>& bits) {
    std::string bytes((bits.size() + 7) / 8, '\0');
    for (std::size_t i = 0; i < bits.size(); ++i)
        if (bits[i]) bytes[i / 8] = static_cast<char>(bytes[i / 8] | (0x80 >> (i % 8)));
    return bytes;
}

/// Throws std::out_of_range if there are too few bytes.
inline std::vector<bool> unpack_bits(std::string_view bytes, std::size_t count) {
    std::vector<bool> bits;
    for (std::size_t i = 0; i < count; ++i) bits.push_back((bytes.at(i / 8) & (0x80 >> (i % 8))) != 0);
    return bits;
}

}  // namespace shoal
