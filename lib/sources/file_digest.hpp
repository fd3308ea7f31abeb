#pragma once

#include <openssl/types.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "sources/crc.hpp"

namespace shoal::sources {

/// The digest that a server lists for a whole file.
struct FileDigest {
    enum class Kind { kNone, kSha256, kSha512, kGitBlob, kMd5, kSha1, kCrc32, kCrc32c, kCrc64Nvme };
    Kind kind = Kind::kNone;
    std::string hex{};
};

bool is_lower_hex(std::string_view text, std::size_t digits);

/// Computes a FileDigest from the file's bytes, in order. Its functions throw Error (kFailed).
class FileDigester {
  public:
    /// @param kind  not kNone
    FileDigester(FileDigest::Kind kind, std::uint64_t file_size);
    FileDigester(const FileDigester& other);

    void add(std::string_view bytes);
    /// Returns the digest as hex digits.
    std::string finish();

  private:
    std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context_;
    std::optional<Crc> crc_;  ///< is used instead of the context
};

}  // namespace shoal::sources
