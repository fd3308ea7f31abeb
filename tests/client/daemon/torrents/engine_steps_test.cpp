#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <poll.h>

#include <cerrno>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "client/daemon/torrents/swarm_engine.hpp"
#include "common/base/digest.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/hex.hpp"
#include "tests/client/swarm/fake_swarm.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::daemon {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::StartsWith;
using ::testing::ThrowsMessage;

constexpr std::size_t kFileBytes = 16384;

std::string hash_of(char filling) {
    const auto digest = from_hex<20>(sha1_hex(std::string(kFileBytes, filling))).value();
    return {digest.begin(), digest.end()};
}

/// A folder "show" with the files a and b, a piece each.
/// @param source  makes another torrent of it
/// @param name    of four letters
std::string manifest(const std::string& source = "one", const std::string& name = "show") {
    const std::string length = "d6:lengthi" + std::to_string(kFileBytes) + "e4:pathl1:";
    return "d4:infod5:filesl" + length + "aee" + length + "bee" + "e4:name4:" + name +
           "12:piece lengthi16384e6:pieces40:" + hash_of('a') + hash_of('b') + "6:source" +
           std::to_string(source.size()) + ":" + source + "ee";
}

/// The end of the process. No std::exception, so that nobody takes it for a torrent's.
struct Killed {};

/// The engine's steps, one event at a time, with a swarm that does only what the test says.
class EngineSteps : public ::testing::Test {
  protected:
    EngineSteps() { restart(); }

    void restart() {
        engine_.reset();
        store_.reset();
        store_ = std::make_unique<StateStore>(folder_ / "state");
        swarm_ = std::make_unique<client::FakeSwarm>();
        EngineOptions options;
        options.boot = "this boot";
        options.session.download_folder = downloads_.string();
        engine_ = std::make_unique<SwarmEngine>(
            *swarm_, *store_, options, [] { return std::int64_t{1'800'000'000}; }, [] { return WeekTime{}; });
        engine_->load();
    }
    TorrentNumber add(const std::string& source = "one") {
        AddRequest request;
        request.manifest = manifest(source);
        return engine_->add(request).number;
    }
    static void store_files(const client::FakeSwarm::Entry& torrent, const std::string& name) {
        torrent.store(0, name + "/a", std::string(kFileBytes, 'a'));
        torrent.store(1, name + "/b", std::string(kFileBytes, 'b'));
    }
    /// What the swarm's torrent has downloaded, where it was told to.
    void download(client::TorrentId id, const std::string& name = "show") {
        client::FakeSwarm::Entry& torrent = swarm_->torrents.at(id);
        store_files(torrent, name);
        torrent.files_done = {kFileBytes, kFileBytes};
        torrent.have = {true, true};
        say(id, client::TorrentActivity::State::kFinished);
    }
    void say(client::TorrentId id, client::TorrentActivity::State state) {
        client::TorrentActivity activity;
        activity.torrent = id;
        activity.state = state;
        activity.wanted = 2 * kFileBytes;
        if (state == client::TorrentActivity::State::kFinished)
            activity.done = activity.wanted_done = activity.wanted;
        engine_->handle(client::ActivityChanged{{activity}});
    }
    /// The swarm has written its pieces, and says so again once the disk has them.
    void flush(client::TorrentId id) {
        engine_->handle(client::Flushed{id});
        pollfd stored{engine_->file_descriptors()[1], POLLIN, 0};
        ASSERT_EQ(::poll(&stored, 1, 60'000), 1);
        engine_->take_flushes();
        engine_->handle(client::Flushed{id});
    }
    /// All of it is downloaded, and on its way to its final name.
    void deliver(client::TorrentId id, const std::string& name = "show") {
        download(id, name);
        engine_->handle(client::Finished{id});
        flush(id);
    }
    bool is_inspected(TorrentNumber number) {
        const TorrentState state = engine_->view(number).state;
        return state == TorrentState::kChecking || state == TorrentState::kCheckWaiting;
    }
    /// Lets the engine take the result of the inspection that is running.
    void end_inspection() {
        pollfd ended{engine_->file_descriptors()[2], POLLIN, 0};
        ASSERT_EQ(::poll(&ended, 1, 60'000), 1);
        engine_->join_next();
    }
    void end_inspections(TorrentNumber number) {
        ASSERT_TRUE(is_inspected(number));
        while (is_inspected(number) && !HasFatalFailure()) end_inspection();
    }
    /// Both files are where the swarm looks for them.
    void expect_content() {
        // A move or an inspection goes on in the background after a kill.
        const auto wakes = engine_->file_descriptors();
        std::array<pollfd, 2> ended{{{wakes[0], POLLIN, 0}, {wakes[2], POLLIN, 0}}};
        while (swarm_->torrents.empty() && ::poll(ended.data(), 2, 60'000) > 0) engine_->join_next();
        ASSERT_EQ(swarm_->torrents.size(), 1u);
        const std::filesystem::path folder = swarm_->torrents.begin()->second.spec.folder / "show";
        EXPECT_EQ(read_file(folder / "a", 1 << 20), std::string(kFileBytes, 'a'));
        EXPECT_EQ(read_file(folder / "b", 1 << 20), std::string(kFileBytes, 'b'));
    }
    /// Kills the daemon before the n-th thing that is asked of the swarm, for all n.
    /// @param steps  to be repeated from an empty folder on
    /// @param look   at what the next start finds
    template <typename Steps, typename Look>
    void kill_at_each_call(Steps steps, Look look) {
        for (std::size_t kill_at = 0;; ++kill_at) {
            SCOPED_TRACE("killed before call " + std::to_string(kill_at));
            engine_.reset();
            std::filesystem::remove_all(folder_ / "state");
            std::filesystem::remove_all(downloads_);
            restart();
            std::size_t calls = 0;
            swarm_->on_call = [&](const std::string&) {
                if (calls++ == kill_at) throw Killed();
            };
            bool killed = false;
            try {
                steps();
            } catch (const Killed&) {
                killed = true;
            }
            restart();
            look();
            if (!killed || HasFatalFailure()) return;
        }
    }

    test::TemporaryFolder folder_;
    std::filesystem::path downloads_ = folder_ / "downloads";
    std::unique_ptr<StateStore> store_;
    std::unique_ptr<client::FakeSwarm> swarm_;
    std::unique_ptr<SwarmEngine> engine_;
};

TEST_F(EngineSteps, LeadCompleteContentToItsName) {
    const TorrentNumber number = add();
    EXPECT_NE(swarm_->torrents.at(1).spec.folder, downloads_) << "nothing grows under the final name";
    deliver(1);
    EXPECT_TRUE(std::filesystem::exists(downloads_ / "show/a"));
    EXPECT_EQ(engine_->view(number).done_at, 0) << "the swarm does not know the new place yet";
    EXPECT_TRUE(engine_->view(number).staged);
    engine_->handle(client::ContentMoved{1, downloads_});
    EXPECT_FALSE(engine_->view(number).staged);
    EXPECT_EQ(engine_->view(number).done_at, 1'800'000'000);
}

TEST_F(EngineSteps, NoticeAWriteRightAfterTheRename) {
    const TorrentNumber number = add();
    deliver(1);
    const std::filesystem::path file = downloads_ / "show/b";
    const auto delivered_at = last_write_time(file);
    std::ofstream(file) << std::string(kFileBytes, 'x');
    last_write_time(file, delivered_at + std::chrono::seconds(1));
    engine_->handle(client::ContentMoved{1, downloads_});
    engine_->tick();
    end_inspections(number);
    EXPECT_THAT(engine_->view(number).trouble_text, HasSubstr("show/b was written to"));
    EXPECT_EQ(read_file(file, 1 << 20), std::string(kFileBytes, 'x'));
}

TEST_F(EngineSteps, NoticeAWriteDuringACheck) {
    const TorrentNumber number = add();
    deliver(1);
    engine_->handle(client::ContentMoved{1, downloads_});
    const std::filesystem::path file = downloads_ / "show/b";
    const auto touch = [&] { last_write_time(file, last_write_time(file) + std::chrono::seconds(1)); };
    touch();
    engine_->tick();
    pollfd read{engine_->file_descriptors()[2], POLLIN, 0};
    ASSERT_EQ(::poll(&read, 1, 60'000), 1);
    touch();
    engine_->join_next();
    EXPECT_TRUE(is_inspected(number));
    EXPECT_FALSE(engine_->view(number).delivered);
}

TEST_F(EngineSteps, WaitForDeliveredContentThatIsMissingAtTheStart) {
    const TorrentNumber number = add();
    deliver(1);
    engine_->handle(client::ContentMoved{1, downloads_});
    engine_->flush_state();
    std::filesystem::rename(downloads_ / "show", folder_ / "unmounted");
    restart();
    EXPECT_EQ(engine_->view(number).trouble_reason, TroubleReason::kMissing);
    EXPECT_THAT(swarm_->torrents, IsEmpty());
    std::filesystem::rename(folder_ / "unmounted", downloads_ / "show");
    for (int tick = 0; tick < 20; ++tick) engine_->tick();
    EXPECT_EQ(engine_->view(number).trouble, TroubleKind::kNone);
    expect_content();
}

TEST_F(EngineSteps, ListTheTrackersOfATorrentThatWaitsForItsTurn) {
    for (std::size_t one = 0; one < JoinQueue::kUnderWay; ++one) add(std::to_string(one));
    AddRequest request;
    request.manifest = "d8:announce10:http://t/a" + manifest().substr(1);
    EXPECT_THAT(engine_->trackers(engine_->add(request).number),
                ElementsAre(testing::Field(&TrackerView::announce, "http://t/a")));
}

TEST_F(EngineSteps, RepairAModeThatWasVerifiedWhileItsChangeWasBeingChecked) {
    AddRequest request;
    request.manifest = manifest();
    request.manifest.insert(request.manifest.find("6:length"), "4:attr1:x");
    const TorrentNumber number = engine_->add(request).number;
    deliver(1);
    engine_->handle(client::ContentMoved{1, downloads_});
    // The new mtime shows the change even within one tick of the file system's clock.
    const std::filesystem::path file = downloads_ / "show/a";
    permissions(file, std::filesystem::perms::owner_read);
    last_write_time(file, last_write_time(file) + std::chrono::seconds(1));
    engine_->tick();
    engine_->verify(number);
    end_inspections(number);
    EXPECT_THAT(engine_->view(number).trouble_text, HasSubstr("should be executable"));
    engine_->start(number);
    EXPECT_TRUE(
        std::filesystem::exists(client::StagingFolder(downloads_, engine_->view(number).hash).folder()))
        << "the repair downloads into a staging directory";
}

TEST_F(EngineSteps, SaveNothingOfATorrentThatComesBackAsItWas) {
    add();
    deliver(1);
    engine_->handle(client::ContentMoved{1, downloads_});
    client::ResumeDataReady resume;
    resume.torrent = 1;
    resume.have = {true, true};
    engine_->handle(resume);
    engine_->flush_state();
    restart();
    ASSERT_EQ(swarm_->torrents.size(), 1u);
    EXPECT_FALSE(swarm_->torrents.at(1).spec.check);
    say(1, client::TorrentActivity::State::kFinished);
    for (std::int64_t tick = 0; tick <= EngineOptions().save_every; ++tick) engine_->tick();
    EXPECT_TRUE(swarm_->saves.empty());
}

TEST_F(EngineSteps, SaveACompleteTorrentOfOnePieceWithoutTheSwarm) {
    AddRequest request;
    request.manifest = "d4:infod6:lengthi" + std::to_string(kFileBytes) +
                       "e4:name4:blob12:piece lengthi16384e6:pieces20:" + std::string(20, 'x') + "ee";
    engine_->add(request);
    swarm_->torrents.at(1).store(0, "blob", std::string(kFileBytes, 'b'));
    engine_->handle(client::Finished{1});
    flush(1);
    engine_->handle(client::ContentMoved{1, downloads_});
    client::TorrentActivity activity;
    activity.torrent = 1;
    activity.state = client::TorrentActivity::State::kFinished;
    activity.done = activity.wanted_done = activity.wanted = kFileBytes;
    activity.seconds_active = 7;
    activity.seconds_seeding = 5;
    engine_->handle(client::ActivityChanged{{activity}});
    engine_->save_all();
    EXPECT_TRUE(engine_->saved());
    EXPECT_TRUE(swarm_->saves.empty());
    engine_->flush_state();
    restart();
    ASSERT_EQ(swarm_->torrents.size(), 1u);
    const client::TorrentSpec& spec = swarm_->torrents.at(1).spec;
    EXPECT_EQ(spec.have, std::vector<bool>{true});
    EXPECT_FALSE(spec.check);
    EXPECT_EQ(spec.seconds_active, 7);
    EXPECT_EQ(spec.seconds_seeding, 5);
}

TEST_F(EngineSteps, KeepWhatATorrentDidBeforeItBecameDormant) {
    const TorrentNumber number = add();
    deliver(1);
    engine_->handle(client::ContentMoved{1, downloads_});
    client::TorrentActivity sent;
    sent.torrent = 1;
    sent.state = client::TorrentActivity::State::kFinished;
    sent.wanted = sent.wanted_done = sent.done = 2 * kFileBytes;
    sent.uploaded = 7;
    engine_->handle(client::ActivityChanged{{sent}});
    engine_->handle(client::BecameDormant{1});
    EXPECT_EQ(engine_->view(number).state, TorrentState::kSeeding);
    EXPECT_EQ(engine_->view(number).left, 0u);
    EXPECT_EQ(engine_->view(number).uploaded, 7u);
    // Back in the session, which counts from nothing.
    sent.uploaded = 2;
    engine_->handle(client::ActivityChanged{{sent}});
    EXPECT_EQ(engine_->view(number).uploaded, 9u);
}

TEST_F(EngineSteps, BeginAgainWithATorrentThatMayStayDormant) {
    const TorrentNumber number = add();
    deliver(1);
    engine_->handle(client::ContentMoved{1, downloads_});
    client::ResumeDataReady resume;
    resume.torrent = 1;
    resume.have = {true, true};
    engine_->handle(resume);
    engine_->flush_state();
    restart();
    const client::TorrentSpec& spec = swarm_->torrents.at(1).spec;
    EXPECT_TRUE(spec.dormant);
    EXPECT_EQ(spec.read_manifest(), manifest());
    engine_->handle(client::BecameDormant{1});
    EXPECT_EQ(engine_->view(number).state, TorrentState::kSeeding);
    EXPECT_EQ(engine_->view(number).have_verified, 2 * kFileBytes);
}

TEST_F(EngineSteps, LoseNoDownloadWhereverTheDaemonIsKilled) {
    bool downloaded = false;
    kill_at_each_call(
        [&] {
            downloaded = false;
            add();
            download(1);
            downloaded = true;
            engine_->handle(client::Finished{1});
            flush(1);
            engine_->handle(client::ContentMoved{1, downloads_});
        },
        [&] {
            if (downloaded)
                expect_content();
            else
                EXPECT_FALSE(std::filesystem::exists(downloads_ / "show")) << "it is not complete";
        });
}

TEST_F(EngineSteps, LoseNoMovedContentWhereverTheDaemonIsKilled) {
    bool delivered = false;
    kill_at_each_call(
        [&] {
            delivered = false;
            const TorrentNumber number = add();
            deliver(1);
            engine_->handle(client::ContentMoved{1, downloads_});
            delivered = true;
            engine_->relocate(number, (downloads_ / "new").string(), true);
            std::filesystem::rename(downloads_ / "show", downloads_ / "new/show");
            engine_->handle(client::ContentMoved{1, downloads_ / "new"});
            engine_->verify(number);
        },
        [&] {
            if (delivered) expect_content();
        });
}

TEST_F(EngineSteps, WaitForTheLastFlush) {
    add();
    download(1);
    engine_->handle(client::Finished{1});
    engine_->handle(client::Finished{1});
    engine_->handle(client::Flushed{1});
    EXPECT_THAT(swarm_->calls, Not(Contains(StartsWith("move"))));
    flush(1);
    EXPECT_THAT(swarm_->calls, Contains(StartsWith("move")));
}

TEST_F(EngineSteps, WatchExistingContentBeforeItsFlushAndWhileTheSwarmStarts) {
    std::filesystem::create_directories(downloads_ / "show");
    std::ofstream(downloads_ / "show/a") << std::string(kFileBytes, 'a');
    std::ofstream(downloads_ / "show/b") << std::string(kFileBytes, 'b');
    const TorrentNumber number = add();
    end_inspections(number);
    ASSERT_EQ(engine_->view(number).state, TorrentState::kSeeding);
    say(1, client::TorrentActivity::State::kCheckWaiting);
    std::filesystem::remove(downloads_ / "show/b");
    engine_->tick();
    EXPECT_THAT(swarm_->torrents, IsEmpty());
}

TEST_F(EngineSteps, DeliverNothingBeforeTheDiskHasIt) {
    add();
    download(1);
    engine_->handle(client::Finished{1});
    engine_->handle(client::Flushed{1});
    EXPECT_FALSE(std::filesystem::exists(downloads_ / "show"));
}

TEST_F(EngineSteps, TellTheSwarmAfterADeliveryWhichFilesWereChosenMeanwhile) {
    const TorrentNumber number = add();
    deliver(1);
    TorrentChange change;
    change.wanted = {{1, false}};
    engine_->change(number, change);
    EXPECT_THAT(swarm_->calls, Not(Contains("choose 1")));
    engine_->handle(client::ContentMoved{1, downloads_});
    EXPECT_THAT(swarm_->calls, Contains("choose 1"));
}

TEST_F(EngineSteps, TellTheSwarmWhichFilesWereChosenAlsoWhereTheDeliveryFails) {
    const TorrentNumber number = add();
    deliver(1);
    TorrentChange change;
    change.wanted = {{1, false}};
    engine_->change(number, change);
    engine_->handle(client::MoveFailed{1, "no space left", ENOSPC});
    EXPECT_THAT(swarm_->calls, Contains("choose 1"));
    EXPECT_EQ(engine_->view(number).trouble, TroubleKind::kLocal);
}

TEST_F(EngineSteps, StartDuringADeliveryWithoutTakingItsLinkForTheUsers) {
    const TorrentNumber number = add();
    deliver(1);
    say(1, client::TorrentActivity::State::kDownloading);
    engine_->stop(number);
    EXPECT_NO_THROW(engine_->start(number));
    engine_->handle(client::ContentMoved{1, downloads_});
    expect_content();
}

TEST_F(EngineSteps, HaveTheSwarmHashAnUnfinishedDownloadThatIsVerified) {
    const TorrentNumber number = add();
    store_files(swarm_->torrents.at(1), "show");
    engine_->verify(number);
    ASSERT_THAT(swarm_->torrents, testing::SizeIs(1));
    EXPECT_TRUE(swarm_->torrents.at(2).spec.check);
    EXPECT_EQ(engine_->view(number).state, TorrentState::kCheckWaiting);
    say(2, client::TorrentActivity::State::kDownloading);
    EXPECT_EQ(engine_->view(number).state, TorrentState::kDownloading);
}

TEST_F(EngineSteps, ServeAnotherCopyWhileOneIsInspected) {
    AddRequest request;
    request.manifest = manifest();
    request.role = TorrentRole::kRelease;
    std::vector<TorrentNumber> copies;
    for (const char* channel : {"one", "two"}) {
        request.folder = downloads_ / channel;
        std::filesystem::create_directories(downloads_ / channel / "show");
        for (const char file : {'a', 'b'})
            std::ofstream(downloads_ / channel / "show" / std::string(1, file))
                << std::string(kFileBytes, file);
        copies.push_back(engine_->add(request).number);
        end_inspections(copies.back());
        const client::TorrentId id = swarm_->torrents.rbegin()->first;
        swarm_->torrents.at(id).have = {true, true};
        say(id, client::TorrentActivity::State::kFinished);
        engine_->handle(client::Finished{id});
        flush(id);
    }
    ASSERT_EQ(swarm_->torrents.begin()->second.spec.folder, downloads_ / "two");
    std::filesystem::resize_file(downloads_ / "two/show/a", 1);
    engine_->verify(copies.back());
    engine_->join_next();
    ASSERT_THAT(swarm_->torrents, testing::SizeIs(1));
    EXPECT_EQ(swarm_->torrents.begin()->second.spec.folder, downloads_ / "one");
    EXPECT_THAT(swarm_->torrents.begin()->second.spec.have, ElementsAre(true, true));
}

TEST_F(EngineSteps, VerifyTheDeliveredTreeIfAskedDuringTheDelivery) {
    const TorrentNumber number = add();
    deliver(1);
    std::filesystem::remove(downloads_ / "show/b");
    engine_->verify(number);
    EXPECT_EQ(engine_->view(number).state, TorrentState::kCheckWaiting);
    EXPECT_TRUE(swarm_->torrents.contains(1));
    engine_->handle(client::ContentMoved{1, downloads_});
    end_inspections(number);
    EXPECT_THAT(engine_->view(number).trouble_text, HasSubstr("b is missing"));
}

TEST_F(EngineSteps, VerifyTheWholeTreeIfAskedWhileAChangeIsChecked) {
    AddRequest request;
    request.manifest = manifest();
    request.manifest.insert(request.manifest.find("6:length"), "4:attr1:x");
    const TorrentNumber number = engine_->add(request).number;
    deliver(1);
    engine_->handle(client::ContentMoved{1, downloads_});
    std::filesystem::permissions(downloads_ / "show/a", std::filesystem::perms::owner_read);
    engine_->handle(client::TorrentFailed{1, "a", 0, "was touched", true});
    engine_->verify(number);
    end_inspections(number);
    EXPECT_THAT(engine_->view(number).trouble_text, HasSubstr("a should be executable"));
}

TEST_F(EngineSteps, NeverAllowADownloadWhenATorrentIsResumedDuringItsVerification) {
    const TorrentNumber number = add();
    deliver(1);
    engine_->handle(client::ContentMoved{1, downloads_});
    engine_->verify(number);
    engine_->stop(number);
    swarm_->calls.clear();
    engine_->start(number);
    EXPECT_THAT(swarm_->calls, IsEmpty());
    EXPECT_THAT(swarm_->torrents, IsEmpty());
}

TEST_F(EngineSteps, StopTheTorrentThatLibtorrentThrowsOfAndNoOther) {
    const TorrentNumber one = add("one");
    const TorrentNumber two = add("two");
    swarm_->on_call = [](const std::string& call) {
        if (call == "pause 1") throw std::runtime_error("invalid torrent handle used");
    };
    for (const client::TorrentId id : {1u, 2u}) say(id, client::TorrentActivity::State::kDownloading);
    engine_->pause_downloads();
    EXPECT_EQ(engine_->view(one).trouble, TroubleKind::kLocal);
    EXPECT_EQ(engine_->view(two).trouble, TroubleKind::kNone);
    EXPECT_THAT(swarm_->calls, Contains("pause 2"));
}

TEST_F(EngineSteps, LetSomeJoinTheSwarmAndTheOthersInTheirTurn) {
    std::vector<TorrentNumber> numbers;
    for (std::size_t one = 0; one < JoinQueue::kUnderWay + 3; ++one)
        numbers.push_back(add(std::to_string(one)));
    EXPECT_EQ(swarm_->torrents.size(), JoinQueue::kUnderWay);
    EXPECT_EQ(engine_->view(numbers.back()).state, TorrentState::kDownloadWaiting);
    EXPECT_EQ(engine_->view(numbers.back()).left, 2 * kFileBytes);
    engine_->remove(numbers[JoinQueue::kUnderWay], true);
    engine_->stop(numbers.back());
    EXPECT_EQ(engine_->view(numbers.back()).state, TorrentState::kStopped);
    engine_->handle(client::Finished{1});
    EXPECT_FALSE(engine_->join_next()) << "only one has made room";
    EXPECT_EQ(engine_->view(numbers[JoinQueue::kUnderWay + 1]).state, TorrentState::kDownloading);
    EXPECT_EQ(swarm_->torrents.size(), JoinQueue::kUnderWay + 1);
    // Those without a peer hold up nobody.
    for (std::int64_t tick = 0; tick <= JoinQueue::kPatience; ++tick) engine_->tick();
    EXPECT_EQ(swarm_->torrents.size(), JoinQueue::kUnderWay + 2);
    EXPECT_TRUE(swarm_->torrents.rbegin()->second.paused);
}

TEST_F(EngineSteps, SaveWhatWaitsAndWasAddedTogetherInOneStep) {
    constexpr std::size_t kWaiting = 5;
    const auto unsaved = engine_->add_together([&] {
        for (std::size_t one = 0; one < JoinQueue::kUnderWay + kWaiting; ++one) add(std::to_string(one));
        EXPECT_LT(store_->torrents().size(), JoinQueue::kUnderWay + kWaiting);
    });
    EXPECT_THAT(unsaved, IsEmpty());
    EXPECT_EQ(store_->torrents().size(), JoinQueue::kUnderWay + kWaiting);
}

TEST_F(EngineSteps, RefuseATorrentWhoseContentWouldMeetAnothersOnAPathOfItsOwn) {
    const TorrentNumber one = add("one");
    AddRequest request;
    request.manifest = manifest("two");
    request.own_place = true;
    EXPECT_THAT([&] { engine_->add(request); },
                ThrowsMessage<Error>(AllOf(HasSubstr("show"), HasSubstr("torrent " + std::to_string(one)))));
    EXPECT_THAT(engine_->torrents(), ElementsAre(one));
    request.folder = (folder_ / "elsewhere").string();
    engine_->add(request);
    request.folder.clear();
    request.manifest = manifest("three");
    request.replace = true;
    engine_->add(request);
    EXPECT_EQ(engine_->torrents().size(), 3u);
}

TEST_F(EngineSteps, LetFewerLargeTorrentsBeUnderWay) {
    const std::string size = std::to_string(JoinQueue::kBytes / JoinQueue::kFewest + 1);
    for (std::size_t one = 0; one <= JoinQueue::kFewest; ++one) {
        AddRequest request;
        request.manifest = "d4:infod6:lengthi" + size + "e4:name4:blob12:piece lengthi" +
                           std::to_string(JoinQueue::kBytes) + "e6:pieces20:" + std::string(20, 'x') +
                           "6:source3:" + std::to_string(100 + one) + "ee";
        engine_->add(request);
    }
    EXPECT_EQ(swarm_->torrents.size(), JoinQueue::kFewest);
}

TEST_F(EngineSteps, RemoveWhatAnEarlierRunGotOfATorrentThatWaitsForItsTurn) {
    for (std::size_t one = 0; one < JoinQueue::kUnderWay; ++one) add(std::to_string(one));
    const TorrentView waits = engine_->view(add("waits"));
    const std::filesystem::path hidden =
        std::filesystem::path(waits.folder) / (".shoal-" + waits.hash.substr(0, 16));
    std::filesystem::create_directories(hidden / "content");
    engine_->remove(waits.number, true);
    EXPECT_FALSE(std::filesystem::exists(hidden));
}

TEST_F(EngineSteps, HandHiddenFoldersOnToTorrentsThatWait) {
    const auto hidden = [&](TorrentNumber number) {
        return downloads_ / (".shoal-" + engine_->view(number).hash.substr(0, 16));
    };
    std::vector<TorrentNumber> numbers;
    for (std::size_t one = 0; one < JoinQueue::kUnderWay + 2; ++one) {
        AddRequest request;
        request.manifest = manifest("one", std::to_string(1000 + one));
        numbers.push_back(engine_->add(request).number);
    }
    const auto end = [&](client::TorrentId id) {
        deliver(id, engine_->view(numbers.at(id - 1)).name);
        engine_->handle(client::ContentMoved{id, downloads_});
        EXPECT_TRUE(engine_->flush_delivered());
    };
    end(1);
    std::ofstream(hidden(numbers[0]) / "lock") << "known by this";
    EXPECT_FALSE(engine_->join_next());
    EXPECT_FALSE(std::filesystem::exists(hidden(numbers[0])));
    EXPECT_EQ(read_file(hidden(numbers[JoinQueue::kUnderWay]) / "lock", 100), "known by this");
    end(2);
    EXPECT_TRUE(std::filesystem::exists(hidden(numbers[1])));
    engine_->remove(numbers[0], false);
    EXPECT_FALSE(std::filesystem::exists(hidden(numbers[1])));
    end(3);
    EXPECT_FALSE(engine_->join_next());
    end(4);
    EXPECT_FALSE(std::filesystem::exists(hidden(numbers[3]))) << "nobody waits";
    end(JoinQueue::kUnderWay + 1);
    EXPECT_EQ(read_file(downloads_ / "1200/b", 1 << 20), std::string(kFileBytes, 'b'));
}

TEST_F(EngineSteps, AskForNewsLessOftenWhereThousandsHaveSome) {
    const TorrentNumber number = add();
    const auto asked_in_ten_ticks = [&](std::size_t news) {
        swarm_->activity_requests = 0;
        for (int tick = 0; tick < 10; ++tick) {
            const int before = swarm_->activity_requests;
            engine_->tick();
            if (swarm_->activity_requests == before) continue;
            engine_->handle(client::ActivityChanged{std::vector<client::TorrentActivity>(news)});
        }
        return swarm_->activity_requests;
    };
    EXPECT_EQ(asked_in_ten_ticks(100), 10);
    EXPECT_LE(asked_in_ten_ticks(5000), 3);
    store_files(swarm_->torrents.at(1), "show");
    swarm_->torrents.at(1).files_done = {kFileBytes, kFileBytes};
    engine_->handle(client::Finished{1});
    flush(1);
    engine_->handle(client::ContentMoved{1, downloads_});
    EXPECT_EQ(engine_->view(number).state, TorrentState::kSeeding) << "that is told at once";
}

TEST_F(EngineSteps, NoticeAnEditAtOnceOnlyInWhatIsBeingSent) {
    std::vector<TorrentNumber> numbers;
    for (client::TorrentId id = 1; id <= 40; ++id) {
        const std::string name = "s" + std::to_string(100 + id);
        AddRequest request;
        request.manifest = manifest("one", name);
        numbers.push_back(engine_->add(request).number);
        deliver(id, name);
        engine_->handle(client::ContentMoved{id, downloads_});
    }
    engine_->handle(client::ActivityChanged{
        {{.torrent = 40, .state = client::TorrentActivity::State::kFinished, .rate_up = 1}}});
    engine_->stop(numbers[0]);
    for (const char* const name : {"s101", "s139", "s140"})
        std::ofstream(downloads_ / name / "a", std::ios::app) << "!";
    engine_->tick();
    EXPECT_TRUE(is_inspected(numbers[39]));
    EXPECT_FALSE(is_inspected(numbers[38])) << "idle torrents take turns";
    engine_->tick();
    EXPECT_TRUE(is_inspected(numbers[38]));
    EXPECT_EQ(engine_->view(numbers[0]).state, TorrentState::kStopped);
}

TEST_F(EngineSteps, LetWhatIsWantedFirstNotWait) {
    for (std::size_t one = 0; one <= JoinQueue::kUnderWay; ++one) add(std::to_string(one));
    AddRequest request;
    request.manifest = manifest("urgent");
    request.first = true;
    EXPECT_EQ(engine_->view(engine_->add(request).number).state, TorrentState::kDownloading);
}

TEST_F(EngineSteps, AStarvedTorrentAsksForPeersAsOftenAmongThousandsAsAlone) {
    const auto ticks_of_asking = [this](const std::string& source) {
        add(source);
        const client::TorrentId id = swarm_->torrents.rbegin()->first;
        say(id, client::TorrentActivity::State::kDownloading);
        std::vector<int> ticks;
        for (int tick = 0; tick < 100; ++tick) {
            engine_->tick();
            if (std::erase(swarm_->calls, "reannounce " + std::to_string(id)) > 0) ticks.push_back(tick);
        }
        return ticks;
    };
    const std::vector<int> alone = ticks_of_asking("alone");
    EXPECT_GE(alone.size(), 3u);
    AddRequest idle;
    idle.paused = true;
    for (int number = 10'000; number < 16'000; ++number) {
        idle.magnet = "magnet:?xt=urn:btih:" + std::string(35, 'a') + std::to_string(number);
        engine_->add(idle);
    }
    EXPECT_EQ(ticks_of_asking("among thousands"), alone);
}

}  // namespace
}  // namespace shoal::daemon
