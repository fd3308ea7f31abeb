#include "client/swarm/written_files.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <filesystem>
#include <fstream>

#include "common/posix/file_descriptor.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

/// The parameter is whether the file system counts as remote.
class WrittenFilesTest : public testing::TestWithParam<bool> {
  protected:
    WrittenFilesTest() {
        writer_.emplace(files_, 0, file_.get());
        writer_->watch(path_);
        EXPECT_EQ(write(), 0);
    }

    int write(const std::function<void()>& meanwhile = [] {}) {
        return writer_->write([&] {
            meanwhile();
            return ::pwrite(file_.get(), "ours", 4, 4) == 4 ? 0 : errno;
        });
    }
    bool is_unchanged() {
        return files_->is_unchanged(0, [this] { return stamp_of(path_); });
    }

    test::TemporaryFolder folder_;
    std::filesystem::path path_ = folder_ / "file";
    FileDescriptor file_{::open(path_.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600)};
    std::shared_ptr<WrittenFiles> files_ = std::make_shared<WrittenFiles>(1, GetParam());
    std::optional<WrittenFiles::Writer> writer_;
};

TEST_P(WrittenFilesTest, OwnWritesAndOtherReadersAreNoChange) {
    EXPECT_EQ(write([this] { EXPECT_EQ(write(), 0); }), 0);
    EXPECT_EQ(std::ifstream(path_).get(), 0);
    writer_.reset();
    EXPECT_EQ(file_.close(), 0);
    EXPECT_TRUE(is_unchanged());
    EXPECT_EQ(files_->expected(0), stamp_of(path_));
}

TEST_P(WrittenFilesTest, AnEditDuringAnOwnWriteIsNoticedAndRecorded) {
    EXPECT_EQ(write([this] { std::fstream(path_) << "them"; }), 0);
    writer_.reset();
    EXPECT_FALSE(is_unchanged());
    EXPECT_NE(files_->expected(0), stamp_of(path_));
}

TEST_P(WrittenFilesTest, ALaterWriteDoesNotHideAChangeToTheClosedFile) {
    writer_.reset();
    last_write_time(path_, last_write_time(path_) + std::chrono::seconds(1));
    writer_.emplace(files_, 0, file_.get());
    EXPECT_EQ(write(), 0);
    EXPECT_FALSE(is_unchanged());
}

TEST_P(WrittenFilesTest, AWriteThatRestoresTheSizeDoesNotHideATruncation) {
    resize_file(path_, 0);
    EXPECT_EQ(write(), GetParam() ? 0 : ESTALE);
    EXPECT_FALSE(is_unchanged());
}

TEST_P(WrittenFilesTest, ADeletedFileTakesNoWritesButItsReadersKeepTheirBytes) {
    std::filesystem::remove(path_);
    EXPECT_EQ(write(), ESTALE);
    EXPECT_FALSE(is_unchanged());
    EXPECT_TRUE(files_->is_unchanged(0, file_.get()));
}

INSTANTIATE_TEST_SUITE_P(LocalAndRemote, WrittenFilesTest, testing::Bool());

}  // namespace
}  // namespace shoal::client
