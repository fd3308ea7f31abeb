#include "sources/s3_digest.hpp"

#include <array>

#include "common/text/base64.hpp"
#include "common/text/hex.hpp"

namespace shoal::sources {

FileDigest digest_of_etag(std::string_view etag) {
    constexpr std::size_t kDigits = 32;
    if (etag.size() != kDigits + 2 || !is_lower_hex(etag.substr(1, kDigits), kDigits)) return {};
    return {FileDigest::Kind::kMd5, std::string(etag.substr(1, kDigits))};
}

bool etag_is_md5(const RemoteFile& object, const Stopped& stopped) {
    const fetch::HttpHead head = read_beginning(object, stopped).head;
    return !head.field("x-amz-server-side-encryption").starts_with("aws:kms") &&
           head.field("x-amz-storage-class") != "EXPRESS_ONEZONE" &&
           head.field("x-goog-component-count").empty();
}

FileDigest full_object_checksum(const fetch::HttpHead& head) {
    using Kind = FileDigest::Kind;
    struct Algorithm {
        const char* header;
        Kind kind;
        std::size_t bytes;
    };
    const std::string type = head.field("x-amz-checksum-type");
    const bool is_whole = type.empty() ? !head.etag.contains('-') : type == "FULL_OBJECT";
    for (const auto& [header, kind, bytes] : {Algorithm{"x-amz-checksum-crc64nvme", Kind::kCrc64Nvme, 8},
                                              {"x-amz-checksum-crc32c", Kind::kCrc32c, 4},
                                              {"x-amz-checksum-crc32", Kind::kCrc32, 4},
                                              {"x-amz-checksum-sha256", Kind::kSha256, 32},
                                              {"x-amz-checksum-sha1", Kind::kSha1, 20}}) {
        const auto value = decode_base64(head.field(header));
        // CRC64NVME exists only for whole objects.
        if (value && value->size() == bytes && (is_whole || kind == Kind::kCrc64Nvme))
            return {kind, hex(*value)};
    }
    return {};
}

FileDigest fetch_checksum(const RemoteFile& object, const Version& version, const FileDigest& otherwise,
                          const Stopped& stopped) try {
    constexpr std::uint64_t kMaxSmallBytes = 8U << 20;
    if (version.length == 0 || (version.length <= kMaxSmallBytes && !version.etag.contains('-')))
        return otherwise;
    const fetch::HttpHead head = read_head(object, {"x-amz-checksum-mode: ENABLED"}, stopped);
    const FileDigest checksum = full_object_checksum(head);
    // The download reports an object that has changed.
    return checksum.hex.empty() || head.etag != version.etag ? otherwise : checksum;
} catch (const Refused& refused) {
    if (!refused.is_final()) throw;
    return otherwise;  // if the cause is not the store's lack of checksums, the download reports it
}

}  // namespace shoal::sources
