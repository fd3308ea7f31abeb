#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "tests/client/channels/follow/follower_fixture.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

class FollowerRepairTest : public FollowerTest, public testing::WithParamInterface<Placement> {
  protected:
    FollowerRepairTest() {
        FollowRecord record = read_follow_record(saved);
        record.placement = GetParam();
        saved = first_record_ = write_record(record);
    }

    void publish(std::int64_t number) {
        say(head(number, number));
        serve();
    }
    void reinstall() {
        saved = first_record_;
        files.table.clear();
    }
    [[nodiscard]] fs::path at(const std::string& name) const { return folder / "to" / name; }

  private:
    std::string first_record_;
};

INSTANTIATE_TEST_SUITE_P(Placements, FollowerRepairTest,
                         testing::Values(Placement::kLink, Placement::kExchange));

TEST_P(FollowerRepairTest, RestoresADeletedCurrent) {
    start();
    publish(1);
    delete_all(at("current"));
    rest();
    EXPECT_EQ(current(), "v1");
    EXPECT_EQ(state(), "healthy");
}

TEST_P(FollowerRepairTest, RestoresCurrentWhileTheNextReleaseDoesNotArrive) {
    start();
    publish(1);
    say(head(2, 2));
    delete_all(at("current"));
    rest();
    EXPECT_EQ(current(), "v1");
    serve();
    EXPECT_EQ(current(), "v2");
}

TEST_P(FollowerRepairTest, CorrectsACurrentThatLeadsToAnOlderRelease) {
    start();
    publish(1);
    publish(2);
    delete_all(at("current"));
    fs::create_directory_symlink("1", at("current"));
    rest();
    EXPECT_EQ(current(), "v2");
}

TEST_P(FollowerRepairTest, KeepsTheFilesThatSomebodyPutInPlaceOfCurrent) {
    start();
    publish(1);
    delete_all(at("current"));
    fs::create_directory(at("current"));
    std::ofstream(at("current/notes")) << "mine";
    rest();
    EXPECT_EQ(current(), "notes");
    EXPECT_THAT(follower->view().why, HasSubstr("move it away"));
    if (GetParam() == Placement::kLink) {
        publish(2);
        EXPECT_EQ(current(), "notes");
    }
    fs::rename(at("current"), folder / "mine");
    rest();
    EXPECT_EQ(state(), "healthy");
    EXPECT_EQ(follower->view().why, "");
}

TEST_P(FollowerRepairTest, WarnsOfAMissingDiskAndCatchesUpWhenItIsBack) {
    start();
    publish(1);
    fs::rename(folder / "to", folder / "disk");
    files.table.clear();
    start();
    publish(2);
    EXPECT_THAT(follower->view().why, HasSubstr("vanished"));
    fs::rename(folder / "to", folder / "below");
    fs::rename(folder / "disk", folder / "to");
    rest();
    serve();
    EXPECT_EQ(current(), "v2");
    EXPECT_EQ(state(), "healthy");
    EXPECT_EQ(follower->view().why, "");
}

TEST_P(FollowerRepairTest, UsesNoForeignDirectoryOfADiskThatWasMountedLate) {
    start();
    publish(1);
    fs::rename(folder / "to", folder / "below");
    fs::create_directories(at("1"));
    std::ofstream(at("1/v1")) << "mine";
    rest();
    serve();
    EXPECT_EQ(state(), "healthy");
    EXPECT_FALSE(fs::equivalent(at("current/v1"), at("1/v1")));
    for (std::int64_t number = 2; number <= 5; ++number) publish(number);
    rest();
    EXPECT_TRUE(fs::exists(at("1/v1")));
}

TEST_P(FollowerRepairTest, AdoptsItsReleasesAfterAReinstallationAndVerifiesThem) {
    start();
    publish(1);
    publish(2);
    reinstall();
    start();
    say(head(2, 2));
    EXPECT_EQ(state(), "fetching");
    serve();
    EXPECT_EQ(files.added.back().folder, at("2").string());
    EXPECT_EQ(state(), "healthy");
    EXPECT_THAT(follower->view().kept, testing::UnorderedElementsAre(1, 2));
    for (std::int64_t number = 3; number <= 5; ++number) publish(number);
    rest();
    for (const char* const name : {"1", "2", ".release-1", ".release-2"})
        EXPECT_FALSE(fs::exists(at(name))) << name;
}

TEST_P(FollowerRepairTest, MarksTheReleasesOfAnEarlierVersion) {
    start();
    publish(1);
    ASSERT_TRUE(fs::remove(at(".release-1")));
    start();
    reinstall();
    start();
    EXPECT_THAT(follower->view().kept, testing::ElementsAre(1));
}

TEST_P(FollowerRepairTest, AdoptsNothingThatIsNotProvablyARelease) {
    start();
    for (std::int64_t number = 1; number <= 4; ++number) publish(number);
    fs::permissions(at("1"), fs::perms::owner_write, fs::perm_options::add);
    fs::rename(at("1"), folder / "moved");
    fs::create_directory(at("1"));
    std::ofstream(at("1/v1")) << "another directory under a marked name";
    fs::permissions(at("2"), fs::perms::owner_write, fs::perm_options::add);
    std::ofstream(at("2/notes")) << "mine";
    std::ofstream(at(".release-3")) << "{\"channel\":";
    reinstall();
    start();
    EXPECT_THAT(follower->view().kept, testing::ElementsAre(4));
    for (std::int64_t number = 5; number <= 8; ++number) publish(number);
    rest();
    for (const char* const name : {"1/v1", "2/notes", "3/v3"}) EXPECT_TRUE(fs::exists(at(name))) << name;
}

TEST_P(FollowerRepairTest, AdoptsNothingOfAnotherChannelWithTheSameName) {
    start();
    publish(1);
    reinstall();
    channel::Root other = channel::test::plain_root();
    other.root_keys = {channel::test::key(7).public_key()};
    FollowRecord record = read_follow_record(saved);
    record.root = root_file(other, {channel::test::key(7)});
    saved = write_record(record);
    start();
    EXPECT_THAT(follower->view().kept, testing::IsEmpty());
}

TEST_P(FollowerRepairTest, SaysWhyNothingArrivesUntilSomethingDoes) {
    start();
    say(head(1, 1));
    follower->take_package(channel::write_package(release(1).release, release(1).manifest), "the tracker");
    FakeEngine::Torrent& torrent = files.table.at(fetching());
    torrent.slow = {"peers", "no peers found"};
    follower->tick();
    EXPECT_EQ(follower->view().why, "");
    rest();
    EXPECT_EQ(follower->view().why, "no host serves release 1: no peers found: publish it again");
    torrent.trackers.emplace_back().seeds = 1;
    rest();
    EXPECT_EQ(follower->view().why, "release 1 does not arrive: no peers found");
    --torrent.view.left;
    follower->tick();
    EXPECT_EQ(follower->view().why, "");
    torrent.slow = {"rationed", "an origin rations its pieces"};
    rest();
    EXPECT_EQ(follower->view().why, "");
}

}  // namespace
}  // namespace shoal::daemon
