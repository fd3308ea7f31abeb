#include "sources/file_digest.hpp"

#include <fmt/format.h>
#include <openssl/evp.h>

#include <array>

#include "common/base/error.hpp"
#include "common/text/hex.hpp"

namespace shoal::sources {
namespace {

void require_digest_call(int result) {
    if (result != 1) throw Error(ExitCode::kFailed, "cannot compute a digest", "the OpenSSL call failed");
}

}  // namespace

bool is_lower_hex(std::string_view text, std::size_t digits) {
    return text.size() == digits && text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

FileDigester::FileDigester(FileDigest::Kind kind, std::uint64_t file_size)
    : context_(EVP_MD_CTX_new(), &EVP_MD_CTX_free) {
    using Kind = FileDigest::Kind;
    if (kind == Kind::kCrc32) crc_.emplace(Crc::Kind::kCrc32);
    if (kind == Kind::kCrc32c) crc_.emplace(Crc::Kind::kCrc32c);
    if (kind == Kind::kCrc64Nvme) crc_.emplace(Crc::Kind::kCrc64Nvme);
    const EVP_MD* const type = kind == Kind::kSha256   ? EVP_sha256()
                               : kind == Kind::kSha512 ? EVP_sha512()
                               : kind == Kind::kMd5    ? EVP_md5()
                                                       : EVP_sha1();
    require_digest_call(context_ ? EVP_DigestInit_ex(context_.get(), type, nullptr) : 0);
    if (kind == Kind::kGitBlob) add("blob " + std::to_string(file_size) + '\0');
}

FileDigester::FileDigester(const FileDigester& other)
    : context_(EVP_MD_CTX_new(), &EVP_MD_CTX_free), crc_(other.crc_) {
    require_digest_call(context_ ? EVP_MD_CTX_copy_ex(context_.get(), other.context_.get()) : 0);
}

void FileDigester::add(std::string_view bytes) {
    if (crc_) return crc_->add(bytes);
    require_digest_call(EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size()));
}

std::string FileDigester::finish() {
    if (crc_) return fmt::format("{:0{}x}", crc_->value(), 2 * crc_->bytes());
    std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
    unsigned size = 0;
    require_digest_call(EVP_DigestFinal_ex(context_.get(), digest.data(), &size));
    return hex({reinterpret_cast<const char*>(digest.data()), size});
}

}  // namespace shoal::sources
