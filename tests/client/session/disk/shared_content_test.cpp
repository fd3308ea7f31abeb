#include "client/session/disk/shared_content.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include <fstream>

#include "client/session/disk/writable_mapping.hpp"
#include "common/posix/file_descriptor.hpp"
#include "tests/client/session/disk/storage_params.hpp"
#include "tests/client/session/loopback_swarm.hpp"

namespace shoal::client::disk {
namespace {

using Writer = SharedContent::Writer;

/// A torrent and its stripe, which both download the first piece.
class SharedContentTest : public testing::Test {
  protected:
    static constexpr int kSize = LoopbackContent::kPieceSize;

    static std::string first_piece(const std::filesystem::path& folder) {
        std::string bytes(kSize, '\0');
        std::ifstream(folder / "content", std::ios::binary).read(bytes.data(), kSize);
        return bytes;
    }

    bool write(Writer writer, std::string bytes) {
        return shared_.write(first_, writer, [&] {
            const iovec part{bytes.data(), bytes.size()};
            lt::storage_error error;
            storage_->write(0, {&part, 1}, kSize, error);
            EXPECT_FALSE(error);
        });
    }

    /// Concludes a hash from memory. @return whether the writer is told that the piece is right
    bool conclude(Writer writer, bool memory_was_right) {
        HashJob job;
        job.storage = storage_;
        job.v1_bytes = kSize;
        if (memory_was_right) job.digest = info_->hash_for_piece(first_);
        shared_.conclude(job, writer);
        return job.digest == info_->hash_for_piece(first_);
    }

    const LoopbackContent content_{2};
    const std::shared_ptr<lt::torrent_info> info_ = std::make_shared<lt::torrent_info>(content_.info());
    const lt::piece_index_t first_{0};
    const std::string right_ = first_piece(content_.folder_for(0, true));
    const std::string wrong_ = std::string(kSize, 'x');
    const std::string folder_ = content_.folder_for(1, false).string();
    const FileChoices all_{};
    OpenFiles open_files_;
    std::shared_ptr<Storage> storage_ =
        std::make_shared<Storage>(storage_params_of(info_->files(), folder_, all_), open_files_);
    SharedContent shared_{storage_, info_, {}};
};

TEST_F(SharedContentTest, NothingOverwritesAVerifiedPiece) {
    write(Writer::kStripe, right_);
    EXPECT_TRUE(conclude(Writer::kStripe, true));
    write(Writer::kTorrent, wrong_);
    EXPECT_TRUE(conclude(Writer::kTorrent, false));
    EXPECT_TRUE(first_piece(folder_) == right_);
}

TEST_F(SharedContentTest, ARightDigestAloneDoesNotVerifyWhatTheOtherWriterCorrupted) {
    write(Writer::kStripe, right_);
    write(Writer::kTorrent, wrong_);
    EXPECT_FALSE(conclude(Writer::kStripe, true));
    EXPECT_FALSE(shared_.verified(first_));
    write(Writer::kStripe, right_);
    EXPECT_TRUE(conclude(Writer::kStripe, true));
    EXPECT_TRUE(shared_.verified(first_));
}

TEST_F(SharedContentTest, AWholeRightCopyInMemoryRepairsWhatTheOtherWriterCorrupted) {
    write(Writer::kStripe, right_);
    write(Writer::kTorrent, wrong_);
    HashJob job;
    job.storage = storage_;
    job.v1_bytes = kSize;
    job.segments = {std::make_shared<Segment>(std::make_shared<SegmentMemory>(), 0, kSize)};
    job.segments[0]->receive(0, right_);
    job.digest = info_->hash_for_piece(first_);
    shared_.conclude(job, Writer::kStripe);
    EXPECT_TRUE(shared_.verified(first_));
    EXPECT_TRUE(first_piece(folder_) == right_);
}

TEST_F(SharedContentTest, OnlyTheTorrentWritesAfterItIsClosed) {
    shared_.close();
    EXPECT_TRUE(write(Writer::kTorrent, right_));
    EXPECT_FALSE(write(Writer::kStripe, wrong_));
    EXPECT_TRUE(first_piece(folder_) == right_);
}

TEST_F(SharedContentTest, ARetiredStorageCreatesNoFile) {
    storage_->retire();
    std::string bytes = right_;
    const iovec part{bytes.data(), bytes.size()};
    lt::storage_error error;
    storage_->write(0, {&part, 1}, kSize, error);
    EXPECT_TRUE(error);
    EXPECT_TRUE(std::filesystem::is_empty(folder_));
}

TEST(WritableMapping, WritesAndSurvivesATruncatedFile) {
    constexpr int kSize = 1 << 20;
    const FileDescriptor file(::memfd_create("content", 0));
    ASSERT_EQ(::ftruncate(file.get(), kSize), 0);
    const WritableMapping mapping(file.get(), kSize);
    std::string first = "abc";
    std::string second = "defg";
    const std::array<iovec, 2> parts{{{first.data(), 3}, {second.data(), 4}}};

    ASSERT_TRUE(mapping.write(4094, parts, 7));
    std::string stored(7, '\0');
    ASSERT_EQ(::pread(file.get(), stored.data(), 7, 4094), 7);
    EXPECT_EQ(stored, "abcdefg");

    ASSERT_EQ(::ftruncate(file.get(), 0), 0);
    EXPECT_FALSE(mapping.write(4094, parts, 7));
}

}  // namespace
}  // namespace shoal::client::disk
