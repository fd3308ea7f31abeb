#include "client/push/protocol/sealed_message.hpp"

#include <openssl/evp.h>
#include <zlib.h>

#include <array>
#include <memory>
#include <utility>

#include "client/portable/gzip.hpp"
#include "client/push/protocol/network_settings.hpp"
#include "common/base/digest.hpp"
#include "common/base/error.hpp"

namespace shoal::client::push {
namespace {

constexpr int kGzipWindowBits = MAX_WBITS + 16;
constexpr std::size_t kSealKeyBytes = 32;
constexpr int kSealTagBytes = 16;

enum class CipherDirection { kDecrypt, kEncrypt };

/// Works in place. Encryption writes the tag, and decryption checks it.
bool apply_gcm(CipherDirection direction, std::string_view key, std::string& bytes, std::string& tag) {
    constexpr std::array<unsigned char, 12> kNonce{};  // a key encrypts only one message
    const bool encrypts = direction == CipherDirection::kEncrypt;
    const std::unique_ptr<EVP_CIPHER_CTX, void (*)(EVP_CIPHER_CTX*)> context(EVP_CIPHER_CTX_new(),
                                                                             EVP_CIPHER_CTX_free);
    auto* const data = reinterpret_cast<unsigned char*>(bytes.data());
    int count = 0;
    return context &&
           EVP_CipherInit_ex(context.get(), EVP_aes_256_gcm(), nullptr,
                             reinterpret_cast<const unsigned char*>(key.data()), kNonce.data(),
                             encrypts ? 1 : 0) == 1 &&
           EVP_CipherUpdate(context.get(), data, &count, data, static_cast<int>(bytes.size())) == 1 &&
           (encrypts ||
            EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_AEAD_SET_TAG, kSealTagBytes, tag.data()) == 1) &&
           EVP_CipherFinal_ex(context.get(), data + bytes.size(), &count) == 1 &&
           (!encrypts ||
            EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_AEAD_GET_TAG, kSealTagBytes, tag.data()) == 1);
}

std::optional<std::string> inflate_all(z_stream& stream, std::string_view input, std::size_t max_bytes) {
    std::string output(max_bytes, '\0');
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(input.data()));
    stream.avail_in = static_cast<uInt>(input.size());
    stream.next_out = reinterpret_cast<Bytef*>(output.data());
    stream.avail_out = static_cast<uInt>(output.size());
    if (inflate(&stream, Z_FINISH) != Z_STREAM_END) return std::nullopt;
    output.resize(stream.total_out);
    return output;
}

}  // namespace

SealedMessage seal_message(std::string_view message) {
    const std::string key = random_key();
    std::string bytes = gzip_bytes(message);
    std::string tag(kSealTagBytes, '\0');
    if (!apply_gcm(CipherDirection::kEncrypt, key, bytes, tag))
        throw Error(ExitCode::kFailed, "a message for the hosts", "OpenSSL cannot encrypt it");
    bytes += tag;
    Frame end{Frame::Kind::kEnd, message.size(), key + sha256_hex(bytes)};
    return {std::move(bytes), std::move(end)};
}

std::optional<std::string> unseal_message(std::string_view bytes, const Frame& end) {
    if (std::ssize(bytes) < kSealTagBytes || end.bytes.size() < kSealKeyBytes ||
        end.bytes.substr(kSealKeyBytes) != sha256_hex(bytes))
        return std::nullopt;
    std::string compressed(bytes.begin(), bytes.end() - kSealTagBytes);
    std::string tag(bytes.substr(compressed.size()));
    z_stream stream{};
    if (!apply_gcm(CipherDirection::kDecrypt, end.bytes.substr(0, kSealKeyBytes), compressed, tag) ||
        inflateInit2(&stream, kGzipWindowBits) != Z_OK)
        return std::nullopt;
    std::optional<std::string> message = inflate_all(stream, compressed, end.number);
    inflateEnd(&stream);
    return message;
}

}  // namespace shoal::client::push
