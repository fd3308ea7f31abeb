#include "client/channels/publish/settled_files.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "client/channels/publish/playlist.hpp"
#include "client/channels/publish/selection_snapshot.hpp"
#include "common/posix/file_io.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

class SettledFilesTest : public testing::Test {
  protected:
    using Files = std::map<std::string, std::string>;

    void put(const std::string& path, const std::string& text) {
        make_directories((root_ / path).parent_path());
        std::ofstream(folder_ / "next") << text;
        std::filesystem::rename(folder_ / "next", root_ / path);
    }

    /// Scans at this second, with a settle time of 5, and returns the files of the newest snapshot.
    Files at(int second) {
        const SettledFiles::Clock::time_point now{std::chrono::seconds(second)};
        if (!files_) files_.emplace(options_, SourceCheck({}), [](const std::string&) {});
        files_->observe(root_, manifest::walk_content(root_, {}), now);
        if (const auto selection = files_->select(record_, now)) {
            snapshot_ = snapshot_selection(root_, *selection, record_, files_to_copy(root_, *selection), {});
            record_.remember(selection->walk, snapshot_->content());
        }
        Files found;
        if (!snapshot_) return found;
        for (const auto& file : manifest::walk_content(snapshot_->content(), {}).files)
            found[file.path] = read_file(file.on_disk, 1000);
        return found;
    }

    void start_with(const Files& files) {
        for (const auto& [path, text] : files) put(path, text);
        EXPECT_EQ(at(0), Files());
        EXPECT_EQ(at(5), files);
    }

    test::TemporaryFolder folder_;
    std::filesystem::path root_ = folder_ / "source";
    SettleOptions options_;
    SourceRecord record_{folder_ / "hashes"};
    std::optional<SettledFiles> files_;
    std::unique_ptr<ContentSnapshot> snapshot_;
};

TEST_F(SettledFilesTest, ADeletionWaitsForAnEarlierFileEvenIfThatIsRenamed) {
    start_with({{"100/model", "old"}});
    put("tmp/model", "new");
    std::filesystem::remove_all(root_ / "100");
    at(10);
    std::filesystem::rename(root_ / "tmp", root_ / "200");
    for (const int second : {12, 16}) EXPECT_EQ(at(second), (Files{{"100/model", "old"}}));
    EXPECT_FALSE(std::filesystem::exists(snapshot_->content() / "200"));
    EXPECT_EQ(at(17), (Files{{"200/model", "new"}}));
}

TEST_F(SettledFilesTest, ADeletionWaitsNeitherForAnOpenFileNorForALaterOne) {
    start_with({{"a", "1"}, {"b", "2"}});
    const std::ofstream recording(root_ / "open");
    std::filesystem::remove(root_ / "a");
    at(10);
    put("later", "3");
    EXPECT_EQ(at(11), (Files{{"b", "2"}}));
}

TEST_F(SettledFilesTest, SettleAllDoesNotMixShards) {
    options_.all = true;
    start_with({{"a", "1"}, {"b", "1"}});
    put("a", "2");
    at(10);
    put("b", "2");
    for (const int second : {14, 18}) EXPECT_EQ(at(second), (Files{{"a", "1"}, {"b", "1"}}));
    EXPECT_EQ(at(19), (Files{{"a", "2"}, {"b", "2"}}));
}

TEST_F(SettledFilesTest, AFileThatIsReplacedOftenLagsByTheSettleTime) {
    start_with({{"index", "10"}});
    for (int second = 10; second < 30; ++second) {
        put("index", std::to_string(second));
        EXPECT_EQ(at(second).at("index"), std::to_string(std::max(10, second - 5)));
    }
}

TEST_F(SettledFilesTest, APlaylistNamesOnlySegmentsOfItsRelease) {
    const std::string first = "#EXT-X-TARGETDURATION:2\nx.ts\n";
    start_with({{"live.m3u8", first}, {"x.ts", "x"}});
    std::ofstream segment(root_ / "y.ts");
    put("live.m3u8", first + "y.ts\n");
    at(10);
    segment.close();
    EXPECT_EQ(at(20).at("live.m3u8"), first);
    EXPECT_EQ(at(25).at("live.m3u8"), first + "y.ts\n");
    std::filesystem::remove(root_ / "x.ts");
    at(30);
    EXPECT_EQ(at(31), (Files{{"y.ts", ""}}));
}

TEST_F(SettledFilesTest, AFileMayBecomeADirectory) {
    start_with({{"a", "1"}});
    std::filesystem::remove(root_ / "a");
    put("a/b", "2");
    EXPECT_EQ(at(10), (Files{{"a", "1"}}));
    EXPECT_EQ(at(15), (Files{{"a/b", "2"}}));
}

TEST(PlaylistSegments, AreThoseInsideTheDirectory) {
    EXPECT_EQ(playlist_segments("cam/a.m3u8",
                                "#EXT-X-TARGETDURATION:2\r\n#EXT-X-MAP:URI=\"init.mp4\"\r\n../1.ts?v=1\r\n"
                                "#EXT-X-GAP\n2.ts\nhttp://host/3.ts\n../../4.ts\n/5.ts\n6.ts"),
              (std::vector<std::string>{"cam/init.mp4", "1.ts", "cam/6.ts"}));
    EXPECT_TRUE(playlist_segments("music.m3u8", "#EXTM3U\nsong.mp3\n").empty());
}

}  // namespace
}  // namespace shoal::client
