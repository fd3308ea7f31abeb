#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace shoal {

// Hashes of bytes in memory. lib/hashing hashes many messages at once.

std::array<std::uint8_t, 20> sha1(std::string_view bytes);
std::array<std::uint8_t, 32> sha256(std::string_view bytes);

std::string sha1_hex(std::string_view bytes);
std::string sha256_hex(std::string_view bytes);

/// Returns 32 bytes. Throws Error (kFailed) if OpenSSL fails.
std::string hmac_sha256(const std::string& key, std::string_view message);

}  // namespace shoal
