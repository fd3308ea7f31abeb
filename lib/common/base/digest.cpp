// Unlike EVP, the SHA functions cannot fail, and load no provider at their first call.
#define OPENSSL_SUPPRESS_DEPRECATED
#include "common/base/digest.hpp"

#include <openssl/hmac.h>
#include <openssl/sha.h>

#include "common/base/error.hpp"
#include "common/text/hex.hpp"

namespace shoal {

std::array<std::uint8_t, 20> sha1(std::string_view bytes) {
    std::array<std::uint8_t, 20> digest{};
    SHA_CTX context{};
    SHA1_Init(&context);
    SHA1_Update(&context, bytes.data(), bytes.size());
    SHA1_Final(digest.data(), &context);
    return digest;
}

std::string sha1_hex(std::string_view bytes) {
    const auto digest = sha1(bytes);
    return hex({reinterpret_cast<const char*>(digest.data()), digest.size()});
}

std::array<std::uint8_t, 32> sha256(std::string_view bytes) {
    std::array<std::uint8_t, 32> digest{};
    SHA256_CTX context{};
    SHA256_Init(&context);
    SHA256_Update(&context, bytes.data(), bytes.size());
    SHA256_Final(digest.data(), &context);
    return digest;
}

std::string sha256_hex(std::string_view bytes) {
    const auto digest = sha256(bytes);
    return hex({reinterpret_cast<const char*>(digest.data()), digest.size()});
}

std::string hmac_sha256(const std::string& key, std::string_view message) {
    std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
    if (HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
             reinterpret_cast<const unsigned char*>(message.data()), message.size(), digest.data(),
             nullptr) == nullptr)
        throw Error(ExitCode::kFailed, "OpenSSL", "it cannot provide HMAC-SHA-256");
    return {digest.begin(), digest.end()};
}

}  // namespace shoal
