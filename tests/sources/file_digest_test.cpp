#include "sources/file_digest.hpp"

#include <gtest/gtest.h>

#include <boost/crc.hpp>

#include "sources/s3_digest.hpp"

namespace shoal::sources {
namespace {

using DigestKind = FileDigest::Kind;

std::string digest_in_parts(DigestKind kind, std::string_view bytes, std::size_t split) {
    FileDigester first(kind, bytes.size());
    first.add(bytes.substr(0, split));
    FileDigester copy(first);
    copy.add(bytes.substr(split));
    return copy.finish();
}

// The check values are those of the catalogue of CRC algorithms.
TEST(FileDigester, HasTheCheckValuesOfS3sCrcs) {
    for (std::size_t split = 0; split < 9; ++split) {
        EXPECT_EQ(digest_in_parts(DigestKind::kCrc32, "123456789", split), "cbf43926");
        EXPECT_EQ(digest_in_parts(DigestKind::kCrc32c, "123456789", split), "e3069283");
        EXPECT_EQ(digest_in_parts(DigestKind::kCrc64Nvme, "123456789", split), "ae8b14860a799888");
    }
    EXPECT_EQ(digest_in_parts(DigestKind::kCrc32, "", 0), "00000000");
}

TEST(Crc, AgreesWithBoostForAllByteValues) {
    std::string bytes;
    for (unsigned index = 0; index < 10'003; ++index) bytes += static_cast<char>(index * index / 7);
    boost::crc_optimal<64, 0xAD93D23594C93659, ~0ULL, ~0ULL, true, true> expected;
    expected.process_bytes(bytes.data(), bytes.size());
    Crc crc(Crc::Kind::kCrc64Nvme);
    crc.add(bytes);
    EXPECT_EQ(crc.value(), expected.checksum());
}

TEST(FullObjectChecksum, IsNeverOneOfParts) {
    const auto found = [](const char* etag, const char* type, const std::string& algorithm,
                          const char* value) {
        fetch::HttpHead head;
        head.etag = etag;
        head.fields = {{"x-amz-checksum-type", type}, {"x-amz-checksum-" + algorithm, value}};
        return full_object_checksum(head).hex;
    };
    EXPECT_EQ(found("a-2", "FULL_OBJECT", "crc32c", "4waSgw=="), "e3069283");
    EXPECT_EQ(found("a", "", "crc32c", "4waSgw=="), "e3069283");
    EXPECT_EQ(found("a-2", "", "crc64nvme", "rosUhgp5mIg="), "ae8b14860a799888");
    EXPECT_EQ(found("a-2", "", "crc32c", "4waSgw=="), "");
    EXPECT_EQ(found("a-2", "COMPOSITE", "crc32c", "4waSgw==-2"), "");
    EXPECT_EQ(found("a", "FULL_OBJECT", "sha256", "4waSgw=="), "");
}

}  // namespace
}  // namespace shoal::sources
