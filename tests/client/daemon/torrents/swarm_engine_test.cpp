#include "client/daemon/torrents/swarm_engine.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "tests/client/daemon/torrents/swarm_engine_fixture.hpp"

namespace shoal::daemon {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST_F(SwarmEngineTest, BelievesWhatIsSavedUntilToldToVerify) {
    load(true);
    ASSERT_TRUE(
        wait_until([](const TorrentView& torrent) { return torrent.state == TorrentState::kSeeding; }));
    engine_.verify(kTorrent);
    EXPECT_TRUE(is_inspected(engine_.view(kTorrent)));
    EXPECT_TRUE(wait_until([](const TorrentView& torrent) { return torrent.left == kPieceBytes; }));
}

TEST_F(SwarmEngineTest, ReadsAgainAfterAPowerFailureWhatMayNotHaveBeenWrittenOut) {
    for (const bool lately : {true, false}) {
        store_.save(SessionRecord{{}, {}, 1, "the boot before", 1'000'000});
        EngineOptions options = this->options();
        options.boot = "this boot";
        SwarmEngine engine(
            *swarm_, store_, options, [] { return std::int64_t{1'800'000'000}; }, [] { return WeekTime{}; });
        save_record_of_damaged_content(lately ? 1'000'000 - 30 : 1'000'000 - 3'600);
        engine.load();
        EXPECT_EQ(is_inspected(engine.view(kTorrent)), lately);
        EXPECT_EQ(store_.load_session().boot, "this boot");
        engine.end_session();
        EXPECT_EQ(store_.load_session().boot, "");
        engine.remove(kTorrent, false);
    }
}

TEST_F(SwarmEngineTest, AssumesAPowerFailureAfterAKillIfTheBootIsUnknown) {
    const auto start = [&] {
        auto engine = std::make_unique<SwarmEngine>(
            *swarm_, store_, options(), [] { return std::int64_t{1'000'000}; }, [] { return WeekTime{}; });
        engine->load();
        return engine;
    };
    ASSERT_EQ(options().boot, "");
    start();
    save_record_of_damaged_content(1'000'000 - 30);
    const auto engine = start();
    EXPECT_TRUE(is_inspected(engine->view(kTorrent)));
    engine->remove(kTorrent, false);
}

TEST_F(SwarmEngineTest, BelievesWhatIsSavedAfterAKillOrAGoodEnd) {
    for (const std::string before : {"this boot", ""}) {
        store_.save(SessionRecord{{}, {}, 1, before, 1'000'000});
        EngineOptions options = this->options();
        options.boot = "this boot";
        SwarmEngine engine(
            *swarm_, store_, options, [] { return std::int64_t{1'800'000'000}; }, [] { return WeekTime{}; });
        save_record_of_damaged_content(1'000'000 - 30);
        engine.load();
        EXPECT_FALSE(is_inspected(engine.view(kTorrent))) << before;
        engine.remove(kTorrent, false);
    }
}

TEST_F(SwarmEngineTest, RemovesItsContentAlsoWhileThatIsVerified) {
    const TorrentNumber number = add_complete();
    engine_.verify(number);
    ASSERT_TRUE(is_inspected(engine_.view(number)));
    engine_.remove(number, true);
    EXPECT_TRUE(wait_until_gone(downloads_ / "content"));
}

TEST_F(SwarmEngineTest, KeepsContentThatACheckFoundToBeSomebodyElses) {
    const TorrentNumber number = add_complete();
    write_content('!');
    engine_.verify(number);
    ASSERT_TRUE(wait_until(number, in_trouble));
    engine_.remove(number, true);
    engine_.tick();
    EXPECT_EQ(content()[kDamagedAt], '!');
}

TEST_F(SwarmEngineTest, VerifiesATorrentThatTheSwarmIsStillTakingIn) {
    load(true);
    engine_.verify(kTorrent);
    EXPECT_TRUE(is_inspected(engine_.view(kTorrent)));
    EXPECT_TRUE(wait_until(in_trouble));  // what is there now may be somebody's, and stays
    EXPECT_EQ(engine_.view(kTorrent).left, kPieceBytes);
    EXPECT_EQ(content()[kDamagedAt], '!');
}

TEST_F(SwarmEngineTest, VerifiesAStoppedTorrent) {
    load(false);
    engine_.verify(kTorrent);
    EXPECT_TRUE(wait_until([](const TorrentView& torrent) { return torrent.left == kPieceBytes; }));
}

TEST_F(SwarmEngineTest, StopsTheTorrentWhoseEventCannotBeHandledAndNoOther) {
    const TorrentNumber first = add_magnet('a');
    const TorrentNumber second = add_magnet('b');
    const std::vector<client::Event> events{client::MetadataReceived{1, "rubbish", "rubbish"},
                                            client::PieceLayersReceived{1, {{"x", "y"}}},
                                            client::ContentMoved{1, "/nowhere"},
                                            client::MoveFailed{1, "why not", 0},
                                            client::ResumeDataReady{1, {}, "rubbish"},
                                            client::TorrentFailed{1, "f", 5, "bad", true},
                                            client::Finished{1},
                                            client::Flushed{1},
                                            client::PieceRejected{1, 7, {}}};
    for (const client::Event& event : events) EXPECT_NO_THROW(engine_.handle(event)) << event.index();
    EXPECT_NO_THROW(engine_.tick());
    EXPECT_EQ(engine_.view(first).trouble, TroubleKind::kLocal);
    EXPECT_THAT(engine_.view(first).trouble_text, HasSubstr("not a valid torrent"));
    EXPECT_EQ(engine_.view(first).trouble_reason, TroubleReason::kBadTorrent);
    EXPECT_EQ(engine_.view(second).trouble, TroubleKind::kNone);
    EXPECT_NO_THROW(engine_.start(first));  // asks the peers again
    EXPECT_EQ(engine_.view(first).trouble, TroubleKind::kNone);
}

TEST_F(SwarmEngineTest, RemembersTheStagingBeforeTheMetadata) {
    const TorrentNumber number = add_magnet('a');
    // What is written last cannot be.
    change_state("CREATE TRIGGER refuse BEFORE INSERT ON manifest BEGIN SELECT RAISE(ABORT, 'no'); END");
    engine_.handle(metadata());
    EXPECT_EQ(engine_.view(number).trouble, TroubleKind::kLocal);
    EXPECT_TRUE(store_.load(number)->is_staged());
    change_state("DROP TRIGGER refuse");
    engine_.start(number);
    engine_.handle(metadata(2));
    EXPECT_EQ(engine_.view(number).name, "content");
    // Killed now, it finds both.
    EXPECT_TRUE(store_.load(number)->is_staged());
    EXPECT_EQ(store_.manifest(number), manifest());
    EXPECT_FALSE(std::filesystem::exists(downloads_ / "content"));
}

TEST_F(SwarmEngineTest, StagesWhatAnOlderStateWouldDownloadUnderItsFinalName) {
    std::filesystem::create_directories(downloads_);
    store_.save_manifest(kTorrent, manifest());
    store_.save(record());
    engine_.load();
    EXPECT_TRUE(std::filesystem::exists(downloads_ / (".shoal-" + std::string(16, '0'))));
    EXPECT_TRUE(store_.load(kTorrent)->is_staged());
}

TEST_F(SwarmEngineTest, FinishesAMoveInWhichItWasKilled) {
    for (const bool begun : {false, true}) {
        const TorrentNumber number = begun ? 2 : 1;
        const std::filesystem::path there = folder_ / ("there" + std::to_string(number));
        const std::string torrent = manifest(true, std::to_string(number));
        TorrentRecord one = record();
        one.number = number;
        one.moving_to = there.string();
        one.have.assign(kPieces, true);
        one.done_at = 1;
        write_content('\0');
        if (begun) std::filesystem::rename(downloads_, there);
        store_.save(one, torrent);
        engine_.load();
        EXPECT_TRUE(wait_until(number, is_seeding));
        EXPECT_EQ(engine_.view(number).folder, there.string());
        EXPECT_FALSE(std::filesystem::exists(downloads_ / "content"));
        EXPECT_EQ(store_.load(number)->moving_to, "");
        engine_.remove(number, false);
    }
}

TEST_F(SwarmEngineTest, LeavesContentWhereItIsWhenSomethingIsInTheWayOfAKilledMove) {
    const std::filesystem::path there = folder_ / "there";
    TorrentRecord one = record();
    one.moving_to = there.string();
    one.have.assign(kPieces, true);
    one.done_at = 1;
    write_content('!');
    std::filesystem::create_directories(there / "content");
    store_.save_manifest(kTorrent, manifest());
    store_.save(one);
    engine_.load();
    EXPECT_TRUE(wait_until(in_trouble));
    EXPECT_EQ(engine_.view(kTorrent).folder, downloads_.string());
    EXPECT_THAT(engine_.view(kTorrent).trouble_text, HasSubstr((there / "content").string()));
    EXPECT_EQ(content()[kDamagedAt], '!');
}

TEST_F(SwarmEngineTest, RemembersAMoveBeforeItBegins) {
    const TorrentNumber number = add_complete();
    engine_.relocate(number, (folder_ / "there").string(), true);
    EXPECT_EQ(store_.load(number)->moving_to, (folder_ / "there").string());
    EXPECT_EQ(store_.load(number)->folder, downloads_.string());
    EXPECT_TRUE(wait_until(number, [&](const TorrentView& torrent) {
        return torrent.folder == (folder_ / "there").string() && store_.load(number)->moving_to.empty();
    }));
}

TEST_F(SwarmEngineTest, LoadsTheOthersWhereOneTorrentsFilesAreDamaged) {
    const auto save = [&](TorrentNumber number, const std::string& torrent, const std::string& magnet) {
        TorrentRecord one = record();
        one.number = number;
        one.hash = std::string(39, '0') + std::to_string(number);
        one.magnet = magnet;
        store_.save(one);
        if (!torrent.empty()) store_.save_manifest(number, torrent);
    };
    save(1, "rubbish", "");
    save(2, "rubbish", "magnet:?xt=urn:btih:" + std::string(40, 'a'));
    save(3, "", "");
    save(4, "", "magnet:?xt=urn:btih:nonsense");
    save(5, manifest(), "");
    save(6, manifest(), "");  // the same torrent again
    EXPECT_NO_THROW(engine_.load());
    ASSERT_EQ(engine_.torrents().size(), 6u);
    const auto trouble = [&](TorrentNumber number) { return engine_.view(number).trouble; };
    for (const TorrentNumber bad : {1, 3, 4, 6}) EXPECT_EQ(trouble(bad), TroubleKind::kLocal) << bad;
    EXPECT_THAT(engine_.view(6).trouble_text, HasSubstr("is the same torrent as number 5"));
    for (const TorrentNumber good : {2, 5}) EXPECT_EQ(trouble(good), TroubleKind::kNone) << good;
    EXPECT_FALSE(engine_.view(2).has_metadata);
    for (const TorrentNumber set_aside : {1, 2}) {
        EXPECT_FALSE(store_.manifest(set_aside)) << set_aside;
        const std::string name = std::to_string(set_aside) + ".torrent.damaged";
        EXPECT_EQ(read_file(folder_ / "state" / "torrents" / name, 100), "rubbish");
    }
    for (const TorrentNumber number : engine_.torrents()) {
        EXPECT_NO_THROW(static_cast<void>(engine_.files(number)));
        EXPECT_NO_THROW(static_cast<void>(engine_.detail(number)));
        EXPECT_NO_THROW(engine_.remove(number, true));
    }
}

TEST_F(SwarmEngineTest, StartsThoughAFolderChosenEarlierIsGone) {
    SessionRecord session;
    session.changes.download_folder = "/dev/null/downloads";
    store_.save(session);
    const SwarmEngine again{*swarm_, store_, options(), [] { return std::int64_t{1'800'000'000}; },
                            [] { return WeekTime{}; }};
    EXPECT_EQ(again.session().download_folder, downloads_.string());
}

TEST_F(SwarmEngineTest, BelievesNoBitsOfOtherContent) {
    TorrentRecord one = record();
    one.have.assign(100'000, true);
    one.done_at = 1;
    store_.save_manifest(kTorrent, manifest());
    store_.save(one);
    engine_.load();
    EXPECT_TRUE(wait_until([](const TorrentView& torrent) { return torrent.left == kPieces * kPieceBytes; }));
}

TEST_F(SwarmEngineTest, OwesTheHookUntilItHasEnded) {
    EngineOptions with_hook = options();
    with_hook.done_hook = true;
    engine_.reconfigure(with_hook);
    const TorrentNumber number = add_complete();
    EXPECT_TRUE(store_.load(number)->hook_owed);
    ASSERT_EQ(engine_.take_notices().size(), 1u);
    EXPECT_TRUE(store_.load(number)->hook_owed) << "it may not even have begun";
    engine_.hook_ended(number);
    EXPECT_FALSE(store_.load(number)->hook_owed);
    engine_.hook_ended(number + 1);  // of one that was removed meanwhile
}

TEST_F(SwarmEngineTest, TellsAgainOfWhatWasDoneWhenItWasKilled) {
    write_content('\0');
    TorrentRecord one = record();
    one.done_at = 1'700'000'000;
    one.hook_owed = true;
    one.have.assign(kPieces, true);
    store_.save_manifest(kTorrent, manifest());
    store_.save(one);
    engine_.load();
    std::vector<TorrentNotice> notices;
    ASSERT_TRUE(wait_for([&] {
        for (const TorrentNotice& notice : engine_.take_notices()) notices.push_back(notice);
        return !notices.empty();
    }));
    EXPECT_EQ(notices.front().kind, TorrentNotice::Kind::kDone);
    EXPECT_EQ(notices.front().torrent.number, kTorrent);
    engine_.verify(kTorrent);
    ASSERT_FALSE(is_seeding(engine_.view(kTorrent)));
    ASSERT_TRUE(wait_until(is_seeding));
    EXPECT_TRUE(engine_.take_notices().empty()) << "once in a run";
    EXPECT_EQ(engine_.view(kTorrent).done_at, 1'700'000'000);
}

TEST_F(SwarmEngineTest, DeletesTheContentOfARemovalThatWasKilled) {
    write_content('\0');
    std::ofstream(downloads_ / "mine") << "mine";
    TorrentRecord one = record();
    one.removing = true;
    one.done_at = 1;
    store_.save_manifest(kTorrent, manifest());
    store_.save(one);
    engine_.load();
    EXPECT_TRUE(engine_.torrents().empty());
    EXPECT_FALSE(std::filesystem::exists(downloads_ / "content"));
    EXPECT_TRUE(std::filesystem::exists(downloads_ / "mine"));
    EXPECT_TRUE(store_.torrents().empty());
}

TEST_F(SwarmEngineTest, NotesARemovalUntilTheContentIsGone) {
    const TorrentNumber number = add_complete();
    engine_.remove(number, true);
    EXPECT_TRUE(engine_.torrents().empty());
    const auto noted = store_.load(number);
    EXPECT_TRUE(!noted || noted->removing);
    EXPECT_TRUE(wait_until_gone(downloads_ / "content"));
    EXPECT_TRUE(wait_for([&] { return store_.torrents().empty(); }));
}

TEST_F(SwarmEngineTest, KnowsAWatchedFileThatItHasTaken) {
    AddRequest request;
    request.manifest = manifest();
    request.watched = "content.torrent";
    const TorrentNumber number = engine_.add(request).number;
    EXPECT_EQ(store_.load(number)->watched, "content.torrent");
    EXPECT_TRUE(engine_.add(request).same_file);
    request.watched = "another.torrent";
    EXPECT_TRUE(engine_.add(request).duplicate);
    EXPECT_FALSE(engine_.add(request).same_file);
}

TEST_F(SwarmEngineTest, SavesTheChoiceOfFilesWithTheTorrent) {
    AddRequest request;
    request.manifest = manifest();
    request.choose = [](std::uint32_t files) {
        EXPECT_EQ(files, 1u);
        TorrentChange change;
        change.wanted = {{0, false}};
        return change;
    };
    EXPECT_THAT(store_.load(engine_.add(request).number)->file_choices, ElementsAre(-2));
    request.manifest = manifest(true, "another");
    request.choose = [](std::uint32_t) -> TorrentChange {
        throw Error(ExitCode::kUsage, "files-wanted", "there is no file 7");
    };
    EXPECT_THROW(engine_.add(request), Error);
    EXPECT_EQ(engine_.torrents().size(), 1u) << "a torrent that was refused is not there";
}

TEST_F(SwarmEngineTest, KnowsATorrentByEachOfItsHashes) {
    AddRequest request;
    const std::string v1(40, 'a');
    const std::string v2(64, 'b');
    request.magnet = "magnet:?xt=urn:btih:" + v1 + "&xt=urn:btmh:1220" + v2;
    const TorrentNumber number = engine_.add(request).number;
    EXPECT_EQ(engine_.find(v1), number);
    EXPECT_EQ(engine_.find(v2), number);
    request.magnet = "magnet:?xt=urn:btmh:1220" + v2;
    EXPECT_TRUE(engine_.add(request).duplicate);
    engine_.remove(number, false);
    EXPECT_EQ(engine_.find(v2), std::nullopt);
    EXPECT_FALSE(engine_.add(request).duplicate);
}

TEST_F(SwarmEngineTest, RemovesATorrentThatIsToBeVerified) {
    load(true);
    engine_.verify(kTorrent);
    engine_.remove(kTorrent, true);
    EXPECT_TRUE(engine_.torrents().empty());
}

}  // namespace
}  // namespace shoal::daemon
