#include "hashing/hex_digest.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

#include "common/text/hex.hpp"
#include "hashing/lane_hasher.hpp"

namespace shoal::hashing {

std::string hex_digest(Algorithm algorithm, std::string_view bytes) {
    std::array<std::uint8_t, 32> digest{};
    const Message message{reinterpret_cast<const std::byte*>(bytes.data()), bytes.size()};
    hash_messages(portable_kernel(algorithm), std::span(&message, 1), digest.data());
    return hex({reinterpret_cast<const char*>(digest.data()), digest_bytes(algorithm)});
}

}  // namespace shoal::hashing
