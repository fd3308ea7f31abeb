#include "client/receive/download/get_queue.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>

#include "client/output/report.hpp"
#include "manifest/create.hpp"
#include "tests/client/swarm/fake_swarm.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

/// Completes the oldest download each time that the queue waits.
class CompletingSwarm final : public FakeSwarm {
  public:
    std::size_t max_downloading = 0;

    std::vector<Event> wait(std::chrono::milliseconds, int) override {
        const auto next = torrents.upper_bound(completed_);
        max_downloading =
            std::max(max_downloading, static_cast<std::size_t>(std::distance(next, torrents.end())));
        if (next == torrents.end()) return {};
        completed_ = next->first;
        const TorrentSpec& spec = next->second.spec;
        const std::string name = manifest::parse_manifest(spec.manifest, spec.label).name;
        next->second.store(0, name, name);
        return {Finished{completed_}, Flushed{completed_}};
    }

  private:
    TorrentId completed_ = 0;
};

class GetQueueTest : public testing::Test {
  protected:
    GetQueueTest() {
        std::filesystem::create_directory(folder_ / "target");
        options_.download.target = folder_ / "target";
        options_.load = [](const std::string& torrent) {
            return load_source(torrent, {}, [] { return false; });
        };
        options_.download.goals.seed_for = std::chrono::milliseconds(0);
    }

    /// Queues the torrent of a file that holds its own name, followed by `more`.
    void queue(const std::string& name, const std::string& more = "") {
        std::ofstream(folder_ / name) << name << more;
        manifest::CreateOptions create;
        create.content = folder_ / name;
        options_.torrents.push_back(folder_ / (std::to_string(options_.torrents.size()) + ".torrent"));
        std::ofstream(options_.torrents.back())
            << manifest::create_manifest(create, [](const auto&) { return true; }).bytes;
    }
    std::vector<ExitCode> run_queue() {
        Report report(false, true, options_.torrents.size());
        std::vector<ExitCode> codes;
        for (const Error& error : run_get_queue(options_, swarm_, report, stop_))
            codes.push_back(error.code());
        return codes;
    }
    [[nodiscard]] bool delivered(const std::string& name) const {
        return std::filesystem::exists(folder_ / "target" / name);
    }

    test::TemporaryFolder folder_;
    GetQueueOptions options_;
    CompletingSwarm swarm_;
    StopSignal stop_;
};

TEST_F(GetQueueTest, DownloadsNoMoreAtATimeThanAllowed) {
    options_.parallel = 2;
    for (const char* name : {"a", "b", "c", "d"}) queue(name);
    EXPECT_THAT(run_queue(), testing::IsEmpty());
    EXPECT_EQ(swarm_.max_downloading, 2u);
    for (const char* name : {"a", "b", "c", "d"}) EXPECT_TRUE(delivered(name)) << name;
}

TEST_F(GetQueueTest, GoesOnAfterAMissingTorrentARepeatedOneAndAClashOfNames) {
    options_.torrents = {folder_ / "missing.torrent"};
    queue("a");
    queue("a");
    queue("a", " in another version");
    queue("b");
    EXPECT_THAT(run_queue(), testing::ElementsAre(ExitCode::kFileSystem, ExitCode::kMismatch));
    EXPECT_TRUE(delivered("a"));
    EXPECT_TRUE(delivered("b"));
}

TEST_F(GetQueueTest, FailsWithItsHook) {
    queue("a");
    options_.on_done = R"(test "$SHOAL_HOOK_NAME" != a)";
    EXPECT_THAT(run_queue(), testing::ElementsAre(ExitCode::kFailed));
    EXPECT_TRUE(delivered("a"));
}

TEST_F(GetQueueTest, BeginsNothingAfterASignal) {
    queue("a");
    stop_.request();
    EXPECT_THAT(run_queue(), testing::ElementsAre(ExitCode::kInterrupted));
    EXPECT_THAT(swarm_.calls, testing::IsEmpty());
}

}  // namespace
}  // namespace shoal::client
