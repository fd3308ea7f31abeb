#include "client/content/file_jobs.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>

#include "common/base/error.hpp"

namespace shoal::client {
namespace {

using ::testing::IsEmpty;

TEST(FileJobs, TellHowEachEnded) {
    FileJobs jobs;
    jobs.start(7, [](const auto&) {});
    jobs.start(8, [](const auto&) { throw Error(ExitCode::kFailed, "it", "broke"); });
    std::vector<FileJobs::Ended> ended;
    while (ended.size() < 2)
        for (FileJobs::Ended& one : jobs.take()) ended.push_back(std::move(one));
    EXPECT_EQ(ended[0].id, 7);
    EXPECT_FALSE(ended[0].failure);
    EXPECT_EQ(ended[1].id, 8);
    EXPECT_THROW(std::rethrow_exception(ended[1].failure), Error);
}

TEST(FileJobs, SayNothingOfWhatWasCancelled) {
    FileJobs jobs;
    std::atomic<bool> runs = false;
    jobs.start(7, [&](const FileJobs::Stopped& stopped) {
        runs = true;
        while (!stopped()) continue;
    });
    jobs.start(8, [](const auto&) { FAIL() << "it was cancelled before its turn"; });
    while (!runs) continue;
    jobs.cancel(8);
    jobs.cancel(7);
    EXPECT_THAT(jobs.take(), IsEmpty());
}

}  // namespace
}  // namespace shoal::client
