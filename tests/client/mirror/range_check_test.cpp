#include <fcntl.h>
#include <gmock/gmock.h>
#include <unistd.h>

#include "client/mirror/cache/range_check.hpp"
#include "common/posix/file_io.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::mirror {
namespace {

TEST(MirrorRangeCheck, FindsAChangedBitInEveryWordOfABlockAndInItsTail) {
    constexpr std::uint64_t kPiece = 128 << 10;
    const BlobId id{"sha256:any", kPiece + 1001};
    const test::TemporaryFolder folder;
    write_file_atomically(folder.path() / "blob", std::string(id.size, '\0'), Overwrite::kNo);
    const FileDescriptor file(::open((folder.path() / "blob").c_str(), O_RDWR | O_CLOEXEC));
    RangeCheck check(id, std::make_shared<client::PieceChecksums>(id.pieces()));
    std::string buffer;
    ASSERT_EQ(check.read(file.get(), 5, id.size, buffer).size(), id.size - 5);
    EXPECT_FALSE(check.found_damage());

    for (std::uint64_t at = kPiece - 500; at < id.size; ++at) {
        const auto bit = static_cast<char>(1 << (at % 7));
        ASSERT_EQ(::pwrite(file.get(), &bit, 1, static_cast<off_t>(at)), 1);
        EXPECT_EQ(check.read(file.get(), at, at + 1, buffer), "") << at;
        EXPECT_EQ(check.read(file.get(), 5, id.size, buffer), "") << at;
        ASSERT_EQ(::pwrite(file.get(), "", 1, static_cast<off_t>(at)), 1);
        EXPECT_EQ(check.read(file.get(), at, at + 1, buffer), std::string(1, '\0')) << at;
    }
    EXPECT_TRUE(check.found_damage());
}

TEST(MirrorPieceChecksums, EveryDamagedCopyIsRejectedAlsoAfterTheSourceHasCorrectedTheChecksum) {
    client::PieceChecksums checksums(2);
    for (const std::size_t piece : {0U, 1U}) checksums.expect(piece, "expected");
    EXPECT_FALSE(checksums.accept(0, "another hash"));
    EXPECT_FALSE(checksums.accept(0, "another hash"));
    EXPECT_TRUE(checksums.accept(0, "expected hash"));
    EXPECT_EQ(checksums.of(0), "expected");
    checksums.expect_bytes(1, "abc");
    EXPECT_FALSE(checksums.accept(1, "another hash"));
    EXPECT_TRUE(checksums.accept(1, "\xa9\x99\x3e\x36\x47\x06\x81\x6a"));  // FIPS 180's example
}

}  // namespace
}  // namespace shoal::mirror
