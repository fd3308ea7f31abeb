#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <poll.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "client/receive/replacement/version_switch.hpp"
#include "common/base/error.hpp"
#include "tests/client/daemon/torrents/swarm_engine_fixture.hpp"

namespace shoal::daemon {
namespace {

using ::testing::AnyOf;
using ::testing::HasSubstr;

/// Two contents that want one place: whose it is, what stays of the other, and when it changes hands.
class SwarmEnginePlaceTest : public SwarmEngineTest {};

TEST_F(SwarmEnginePlaceTest, LeavesAPathToTheTorrentThatHasItUntilToldToTakeItOver) {
    const TorrentNumber old_version = add_complete();
    const TorrentNumber new_version = add(manifest(false));
    ASSERT_TRUE(wait_until(new_version, in_trouble));
    EXPECT_THAT(engine_.view(new_version).trouble_text, HasSubstr("is the content of torrent 1 (content)"));
    EXPECT_EQ(engine_.view(new_version).trouble_reason, TroubleReason::kPlaceTaken);
    EXPECT_EQ(engine_.view(old_version).trouble, TroubleKind::kNone);

    engine_.start(new_version);
    EXPECT_EQ(engine_.view(new_version).trouble, TroubleKind::kNone);
    // It comes beside the old one, which is served until then.
    ASSERT_TRUE(wait_until(new_version, [](const TorrentView& torrent) {
        return torrent.state == TorrentState::kDownloading && torrent.left == kPieces * kPieceBytes;
    }));
    EXPECT_TRUE(is_seeding(engine_.view(old_version)));
    EXPECT_EQ(content(), std::string(kPieces * kPieceBytes, '\0'));
    engine_.remove(new_version, true);
    EXPECT_TRUE(is_seeding(engine_.view(old_version)));
}

TEST_F(SwarmEnginePlaceTest, GivesAPathToANewVersionWhenItIsComplete) {
    std::filesystem::create_directories(downloads_);
    std::ofstream(downloads_ / "content", std::ios::binary) << std::string(2 * kPieceBytes, '\0');
    const TorrentNumber old_version = add(manifest(true, "", 2));
    ASSERT_TRUE(wait_until(old_version, is_seeding));
    AddRequest request;
    request.manifest = manifest();
    request.reuse = good_copy();
    request.replace = true;
    const TorrentNumber new_version = engine_.add(request).number;
    ASSERT_TRUE(wait_until(new_version, is_seeding));
    EXPECT_EQ(content(), std::string(kPieces * kPieceBytes, '\0'));
    EXPECT_FALSE(std::filesystem::exists(downloads_ / "content.old"));
    EXPECT_THAT(engine_.view(old_version).trouble_text, HasSubstr("belongs to torrent 2 (content) now"));
    EXPECT_EQ(engine_.view(old_version).trouble, TroubleKind::kNone) << "it was to be so";
    EXPECT_TRUE(engine_.view(old_version).displaced);
    EXPECT_EQ(engine_.view(old_version).state, TorrentState::kStopped);
    EXPECT_EQ(engine_.view(old_version).left, 2 * kPieceBytes);
    EXPECT_TRUE(store_.load(old_version)->is_displaced());  // also after a kill now
    EXPECT_THROW(engine_.verify(old_version), Error);
    EXPECT_THROW(engine_.start(old_version), Error);
    EXPECT_NO_THROW(engine_.tick());

    engine_.remove(new_version, false);
    std::filesystem::resize_file(downloads_ / "content", 2 * kPieceBytes);
    engine_.start(old_version);  // nobody else has it now: it is looked at first
    EXPECT_TRUE(wait_until(old_version, [](const TorrentView& torrent) {
        return torrent.state == TorrentState::kSeeding && torrent.trouble == TroubleKind::kNone;
    }));
}

TEST_F(SwarmEnginePlaceTest, KnowsAfterARestartThatAnotherTorrentTookItsPlace) {
    TorrentRecord taken = record();
    taken.restore({.displaced = true});
    store_.save_manifest(kTorrent, manifest());
    store_.save(taken);
    engine_.load();
    const TorrentView torrent = engine_.view(kTorrent);
    EXPECT_THAT(torrent.trouble_text, HasSubstr("belongs to another torrent now"));
    EXPECT_EQ(torrent.size, kPieces * kPieceBytes);
    EXPECT_EQ(torrent.left, torrent.size);
}

TEST_F(SwarmEnginePlaceTest, RemovesNoContentThatBelongsToAnotherTorrent) {
    const TorrentNumber old_version = add_complete();
    write_content('!');
    AddRequest request;
    request.manifest = manifest(true, "new");
    request.reuse = good_copy();
    request.replace = true;
    ASSERT_TRUE(wait_until(engine_.add(request).number, is_seeding));
    engine_.remove(old_version, true);
    engine_.tick();
    EXPECT_TRUE(std::filesystem::exists(downloads_ / "content"));
}

TEST_F(SwarmEnginePlaceTest, JoinsAsSoonAsOlderContentIsCopied) {
    AddRequest request;
    request.manifest = manifest();
    request.reuse = good_copy();
    const TorrentNumber number = engine_.add(request).number;
    pollfd copied{engine_.file_descriptors()[0], POLLIN, 0};
    ASSERT_EQ(poll(&copied, 1, 180'000), 1);
    EXPECT_FALSE(store_.load(number)->reuse.empty());
    engine_.join_next();  // and no tick
    EXPECT_TRUE(store_.load(number)->reuse.empty()) << "it starts with what was copied";
}

TEST_F(SwarmEnginePlaceTest, ChangesNothingInThePlaceUntilWhatReplacesItIsComplete) {
    write_content('!');
    const TorrentNumber number = add(manifest());
    ASSERT_TRUE(wait_until(number, in_trouble));
    engine_.start(number);
    EXPECT_TRUE(store_.load(number)->is_staged());  // also after a kill now
    EXPECT_TRUE(store_.load(number)->may_replace());
    // What is there was its start: one piece differs.
    ASSERT_TRUE(wait_until(number, [](const TorrentView& torrent) {
        return torrent.state == TorrentState::kDownloading && torrent.left == kPieceBytes;
    }));
    EXPECT_EQ(content()[kDamagedAt], '!');
    EXPECT_TRUE(store_.load(number)->reuse.empty());
    engine_.remove(number, true);
    EXPECT_TRUE(wait_until_gone(downloads_ / ".shoal-"));
    EXPECT_EQ(content()[kDamagedAt], '!');
}

TEST_F(SwarmEnginePlaceTest, KeepsWhatItReplacesWhereAsked) {
    write_content('!');
    AddRequest request;
    request.manifest = manifest();
    request.reuse = good_copy();
    request.keep_old = true;
    const TorrentNumber number = engine_.add(request).number;
    ASSERT_TRUE(wait_until(number, is_seeding));
    EXPECT_EQ(content()[kDamagedAt], '\0');
    EXPECT_EQ(content("content.old")[kDamagedAt], '!');
    EXPECT_TRUE(wait_until_gone(downloads_ / ".shoal-"));
    EXPECT_FALSE(store_.load(number)->is_staged());
}

TEST_F(SwarmEnginePlaceTest, StartsFromAnOlderVersionElsewhere) {
    write_content('!');
    std::filesystem::rename(downloads_ / "content", downloads_ / "older");
    AddRequest request;
    request.manifest = manifest();
    request.reuse = (downloads_ / "older").string();
    const TorrentNumber number = engine_.add(request).number;
    ASSERT_TRUE(wait_until(number, [](const TorrentView& torrent) { return torrent.left == kPieceBytes; }));
    EXPECT_FALSE(std::filesystem::exists(downloads_ / "content"));
    EXPECT_EQ(content("older")[kDamagedAt], '!');
    request.reuse = (folder_ / "nowhere").string();
    request.manifest = manifest(true, "another");
    EXPECT_THROW(engine_.add(request), Error);
    EXPECT_EQ(engine_.torrents().size(), 1u);
}

TEST_F(SwarmEnginePlaceTest, GoesOnWithACopyThatWasKilled) {
    write_content('!');
    TorrentRecord one = record();
    one.restore({.staged = true, .replaces = true});
    one.reuse = (downloads_ / "content").string();
    store_.save_manifest(kTorrent, manifest());
    store_.save(one);
    client::StagingFolder staging(downloads_, one.hash);
    std::filesystem::create_directories(staging.content(""));
    std::ofstream(staging.content("content")) << "half of it";
    engine_.load();
    ASSERT_TRUE(wait_until([](const TorrentView& torrent) { return torrent.left == kPieceBytes; }));
    EXPECT_EQ(content()[kDamagedAt], '!');
}

TEST_F(SwarmEnginePlaceTest, KnowsADeliveryThatWasKilledBeforeItWasNoted) {
    write_content('!');
    TorrentRecord one = record();
    one.restore({.staged = true, .replaces = true});
    one.keep_old = true;
    one.have.assign(kPieces, true);
    store_.save_manifest(kTorrent, manifest());
    store_.save(one);
    {
        client::StagingFolder staging(downloads_, one.hash);
        staging.open();
        std::filesystem::copy_file(good_copy(), staging.content("content"));
        client::VersionSwitch change(
            downloads_ / "content", staging.content("content"),
            manifest::parse_manifest(manifest(), "content"), {.keep_old = true},
            [](const auto&, const auto&) { return false; }, nullptr);
        staging.deliver("content", {}, change.plan(), [&] { change.run(); });
    }
    engine_.load();
    ASSERT_TRUE(wait_until(is_seeding));
    EXPECT_EQ(content()[kDamagedAt], '\0');
    EXPECT_EQ(content("content.old")[kDamagedAt], '!');
    EXPECT_FALSE(std::filesystem::exists(downloads_ / (".shoal-" + std::string(16, '0'))));
}

TEST_F(SwarmEnginePlaceTest, VerifiesSharedContentWithoutWritingIt) {
    const TorrentNumber one = add_complete();
    const TorrentNumber twin = add(manifest(true, "twin"));
    ASSERT_TRUE(wait_until(twin, is_seeding));
    EXPECT_EQ(engine_.view(one).trouble, TroubleKind::kNone);
    write_content('!');
    engine_.verify(twin);
    ASSERT_TRUE(wait_until(twin, in_trouble));
    // Who looks first says that it is the other's.
    EXPECT_THAT(engine_.view(twin).trouble_text,
                AnyOf(HasSubstr("is the content of torrent 1"), HasSubstr("different content"),
                      HasSubstr("content changed")));
    EXPECT_EQ(content()[kDamagedAt], '!');
    engine_.remove(twin, true);
    engine_.tick();
    EXPECT_TRUE(std::filesystem::exists(downloads_ / "content"));
}

}  // namespace
}  // namespace shoal::daemon
