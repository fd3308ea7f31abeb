#include "client/send/read_ahead.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <future>
#include <random>

#include "common/posix/file_io.hpp"
#include "manifest/draft.hpp"
#include "manifest/manifest.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

/// A file that is not in the page cache, and is larger than the reader's limit.
class ReadAheadTest : public testing::Test {
  protected:
    static constexpr std::size_t kPiece = 256U << 10;

    ReadAheadTest() {
        std::mt19937 random(std::random_device{}());
        for (char& byte : bytes) byte = static_cast<char>(random());
        write_file_atomically(path, bytes, Overwrite::kYes);
        const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
        ::posix_fadvise(file.get(), 0, 0, POSIX_FADV_DONTNEED);
        reader.emplace(content, options, 2 * kPiece);
    }

    static bool keep_going(std::uint64_t) { return true; }

    test::TemporaryFolder folder;
    const std::filesystem::path path = folder / "content";
    std::string bytes = std::string(20 * kPiece + 5, '\0');
    const hashing::Content content{{{path.string(), bytes.size()}}};
    const hashing::HashOptions options{.piece_size = kPiece};
    std::optional<ReadAhead> reader;
};

TEST_F(ReadAheadTest, HashesWhatPeersRequestInAnyOrder) {
    auto hashes = std::async(std::launch::async, [this] { return reader->hash(keep_going); });
    for (std::size_t turn = 0; turn < 21; ++turn) {
        const std::size_t offset = turn * 8 % 21 * kPiece + 1;
        std::string out(4, '\0');
        const Buffered result = reader->read(offset, out, true);
        EXPECT_TRUE(result == Buffered::kUseFiles || out == bytes.substr(offset, out.size())) << offset;
    }
    EXPECT_EQ(hashes.get().sha1, hashing::hash_pieces(content, options, keep_going).sha1);
}

TEST_F(ReadAheadTest, FinishesWithoutPeersOnRequest) {
    reader->finish_hashing();
    EXPECT_EQ(reader->hash(keep_going).sha1, hashing::hash_pieces(content, options, keep_going).sha1);
}

TEST_F(ReadAheadTest, ReportsATruncatedFileAndBlocksNoPeer) {
    std::filesystem::resize_file(path, kPiece);
    EXPECT_THROW(reader->hash(keep_going), Error);
    std::string out(4, '\0');
    EXPECT_EQ(reader->read(10 * kPiece, out, true), Buffered::kUseFiles);
}

TEST(Draft, DiffersOnlyInItsHashes) {
    const std::string hash(20, 'h');
    const std::string real = "d7:comment8:6:pieces4:infod6:pieces20:" + hash + "ee";
    EXPECT_EQ(manifest::v1_hashes_of(manifest::draft_of(real)), manifest::kPlaceholderHash);
    EXPECT_EQ(manifest::with_piece_hashes(manifest::draft_of(real), hash), real);
    EXPECT_THROW(manifest::with_piece_hashes(real, "short"), Error);
}

TEST(Draft, APieceIsWrongIfAnyOfItsCopiesWas) {
    LateHashes late;
    for (const char* hash : {"xx", "bb"}) EXPECT_TRUE(late.accept(1, hash));
    EXPECT_TRUE(late.accept(0, "aa"));
    EXPECT_EQ(late.resolve("aabb"), 1U);
    EXPECT_TRUE(late.accept(1, "bb"));
    EXPECT_FALSE(late.accept(1, "xx"));
    EXPECT_FALSE(late.accept(2, "bb"));
}

}  // namespace
}  // namespace shoal::client
