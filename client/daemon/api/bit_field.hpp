#pragma once

#include <string>
#include <vector>

#include "common/text/base64.hpp"

namespace shoal::daemon {

/// Returns the bits in base64, the first one in the highest bit, as the RPC and the stored records have
/// pieces.
inline std::string encode_bit_field(const std::vector<bool>& have) {
    std::string bits((have.size() + 7) / 8, '\0');
    for (std::size_t i = 0; i < have.size(); ++i)
        if (have[i])
            bits[i / 8] = static_cast<char>(static_cast<unsigned char>(bits[i / 8]) | 0x80u >> i % 8);
    return encode_base64(bits);
}

}  // namespace shoal::daemon
