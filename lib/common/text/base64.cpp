#include "common/text/base64.hpp"

#include <openssl/evp.h>

#include <iterator>

namespace shoal {

std::string encode_base64(std::string_view bytes) {
    std::string text((bytes.size() + 2) / 3 * 4 + 1, '\0');
    ::EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()),
                      reinterpret_cast<const unsigned char*>(bytes.data()), static_cast<int>(bytes.size()));
    text.pop_back();  // OpenSSL's final NUL
    return text;
}

std::optional<std::string> decode_base64(std::string_view text) {
    // OpenSSL needs whole groups without white space, and accepts '=' anywhere and '-' at the end.
    std::string digits(text);
    for (const char blank : {'\n', '\r', ' ', '\t'})
        if (digits.contains(blank)) std::erase(digits, blank);
    const std::size_t count = digits.find_last_not_of('=') + 1;
    const std::size_t missing = (4 - count % 4) % 4;
    // One digit left over holds no byte; padding may be missing but not wrong.
    if (missing > 2 || (digits.size() != count && digits.size() != count + missing)) return std::nullopt;
    if (digits.find('=') < count || digits.find('-') < count) return std::nullopt;
    digits.resize(count + missing, '=');
    std::string bytes(digits.size() / 4 * 3, '\0');
    if (::EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()),
                          reinterpret_cast<const unsigned char*>(digits.data()),
                          static_cast<int>(digits.size())) != std::ssize(bytes))
        return std::nullopt;
    bytes.resize(bytes.size() - missing);
    return bytes;
}

}  // namespace shoal
