#include "client/receive/download/download.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cerrno>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include "common/posix/file_io.hpp"
#include "manifest/create.hpp"
#include "tests/client/session/loopback_swarm.hpp"
#include "tests/client/swarm/fake_swarm.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr std::size_t kPiece = 16384;

/// The end of the process. No std::exception, so that nobody takes it for the torrent's.
struct Killed {};

/// The steps of a download, one event at a time, with a swarm that does only what the test says.
class DownloadSteps : public ::testing::Test, public DownloadListener {
  protected:
    DownloadSteps() {
        write(folder_ / "origin/show/a", 'a');
        write(folder_ / "origin/show/b", 'b');
        manifest::CreateOptions options;
        options.content = folder_ / "origin/show";
        options.piece_size = kPiece;
        manifest_ = manifest::create_manifest(options, [](const auto&) { return true; }).bytes;
        fs::create_directories(target_);
        options_.target = target_;
    }

    static void write(const fs::path& path, char letter) {
        fs::create_directories(path.parent_path());
        std::ofstream(path) << std::string(kPiece, letter);
    }
    static void receive(const FakeSwarm::Entry& torrent, char file) {
        torrent.store(file == 'a' ? 0 : 1, std::string("show/") + file, std::string(kPiece, file));
    }
    static std::string read(const fs::path& path) { return read_file(path, 1 << 20); }

    static void kill(std::unique_ptr<Download>& download, std::unique_ptr<DownloadClaim>& claim) {
        download.reset();
        claim.reset();
    }
    /// A new process.
    void start() {
        kill(download_, claim_);
        swarm_ = std::make_unique<FakeSwarm>();
        engine_ = std::make_unique<Engine>(*swarm_, [this] { return now_; });
        TorrentSource source;
        source.label = "show.torrent";
        source.manifest = manifest_;
        source.magnet = magnet_;
        claim_ = std::make_unique<DownloadClaim>(DownloadContent{source}, options_, *this);
        download_ = std::make_unique<Download>(*engine_, *claim_);
        download_->start();
    }
    void say(const Event& event) { engine_->handle(event); }
    void wait(std::chrono::seconds time) {
        now_ += time;
        engine_->poll_checks();
        download_->tick();
    }
    /// The torrent is paused while another thread reads the delivered files.
    void await_check() {
        wait(1s);
        while (!download_->over() && torrent().paused) {
            std::this_thread::sleep_for(1ms);
            wait(1s);
        }
    }
    [[nodiscard]] FakeSwarm::Entry& torrent() { return swarm_->torrents.rbegin()->second; }
    [[nodiscard]] TorrentId id() const { return swarm_->torrents.rbegin()->first; }
    /// The swarm brings what it was told that is missing.
    void fetch() {
        for (std::size_t piece = 0; piece < 2; ++piece)
            if (!torrent().spec.have.at(piece)) receive(torrent(), "ab"[piece]);
    }
    void finish() {
        fetch();
        say(Finished{id()});
        say(Flushed{id()});
    }
    /// Nothing while it runs, and where it ended well.
    [[nodiscard]] std::optional<ExitCode> failure() const {
        if (!download_->over() || !download_->error()) return std::nullopt;
        return download_->error()->code();
    }
    void expect_delivered() const {
        EXPECT_EQ(read(target_ / "show/a"), std::string(kPiece, 'a'));
        EXPECT_EQ(read(target_ / "show/b"), std::string(kPiece, 'b'));
    }
    [[nodiscard]] std::vector<std::string> in_target() const {
        std::vector<std::string> names;
        for (const auto& entry : fs::directory_iterator(target_)) names.push_back(entry.path().filename());
        return names;
    }

    bool on_checking(std::uint64_t, std::uint64_t) override {
        now_ += checking_takes_;
        return true;
    }
    void on_resumed(std::uint32_t pieces_have) override { resumed_ = pieces_have; }
    void on_progress(const DownloadProgress& progress) override { progress_ = progress; }
    void on_warning(const std::string& message) override { warnings_.push_back(message); }
    void on_done(const DownloadResult& result) override { result_ = result; }

    std::chrono::seconds checking_takes_{0};
    test::TemporaryFolder folder_;
    fs::path target_ = folder_ / "target";
    std::string manifest_;
    std::string magnet_;
    DownloadOptions options_;
    Download::TimePoint now_ = Download::TimePoint() + 1h;
    std::unique_ptr<FakeSwarm> swarm_;
    std::unique_ptr<Engine> engine_;
    std::unique_ptr<DownloadClaim> claim_;
    std::unique_ptr<Download> download_;
    std::uint32_t resumed_ = 0;
    std::vector<std::string> warnings_;
    std::optional<DownloadProgress> progress_;
    std::optional<DownloadResult> result_;
};

TEST_F(DownloadSteps, ShowContentUnderItsNameOnlyWhenAllOfItIsOnTheDisk) {
    start();
    fetch();
    say(Finished{id()});
    EXPECT_FALSE(fs::exists(target_ / "show")) << "the last pieces may still be on their way";
    EXPECT_FALSE(result_);
    say(Flushed{id()});
    expect_delivered();
    ASSERT_TRUE(result_);
    EXPECT_EQ(result_->path, target_ / "show");
    EXPECT_EQ(result_->bytes, 2 * kPiece);
}

TEST_F(DownloadSteps, LoseNothingWhereverTheProcessIsKilled) {
    for (std::size_t kill_at = 0;; ++kill_at) {
        SCOPED_TRACE("killed before call " + std::to_string(kill_at));
        fs::remove_all(target_);
        fs::create_directories(target_);
        // start() makes the swarm, so that its first call is the add.
        start();
        std::size_t calls = 1;
        swarm_->on_call = [&](const std::string&) {
            if (calls++ == kill_at) throw Killed();
        };
        bool fetched = false;
        bool killed = false;
        try {
            if (kill_at == 0) throw Killed();
            fetch();
            fetched = true;
            say(Finished{id()});
            say(Flushed{id()});
            wait(20s);  // nobody needs it any more: it leaves
        } catch (const Killed&) {
            killed = true;
        }
        start();
        if (!download_->over()) {
            EXPECT_EQ(torrent().spec.have, std::vector<bool>(2, fetched))
                << "what was there is fetched again";
            finish();
        }
        expect_delivered();
        wait(20s);
        EXPECT_TRUE(download_->over());
        EXPECT_THAT(in_target(), ElementsAre("show"));
        if (!killed || HasFailure()) return;
    }
}

TEST_F(DownloadSteps, BelieveASavedDownloadThatNobodyTouched) {
    start();
    receive(torrent(), 'a');
    download_->interrupt();
    EXPECT_THAT(swarm_->calls, ElementsAre("add 1", "pause 1", "flush 1"));
    EXPECT_THAT(swarm_->saves, IsEmpty()) << "before all that is verified is in the files";
    say(Flushed{id()});
    EXPECT_THAT(swarm_->saves, ElementsAre(1));
    EXPECT_FALSE(download_->over());
    say(ResumeDataReady{id(), {true, false}, "state"});
    EXPECT_EQ(failure(), ExitCode::kInterrupted);

    start();
    EXPECT_THAT(torrent().spec.have, ElementsAre(true, false));
    EXPECT_EQ(torrent().spec.swarm_state, "state");
    EXPECT_EQ(resumed_, 1u);
}

TEST_F(DownloadSteps, ReadASavedDownloadThatSomebodyTouched) {
    start();
    const fs::path file = torrent().spec.folder / "show/a";
    receive(torrent(), 'a');
    download_->interrupt();
    say(Flushed{id()});
    say(ResumeDataReady{id(), {true, false}, "state"});
    write(file, 'x');
    start();
    // The record of a run that ends during the check must not make the piece count as checked.
    download_->interrupt();
    say(Flushed{id()});
    say(ResumeDataReady{id(), {true, false}, "state"});

    start();
    const TorrentId first = id();
    finish();
    EXPECT_FALSE(fs::exists(target_ / "show")) << "before the check has ended";
    ASSERT_TRUE(eventually([&] {
        wait(0s);
        return id() != first;
    }));
    EXPECT_THAT(torrent().spec.have, ElementsAre(false, false));
    EXPECT_EQ(torrent().spec.swarm_state, "");
    finish();
    expect_delivered();
}

TEST_F(DownloadSteps, HashATouchedFileAndDownloadNothingAgain) {
    start();
    fetch();
    fs::last_write_time(torrent().spec.folder / "show/a", fs::file_time_type::clock::now() - 1h);
    say(Finished{id()});
    say(Flushed{id()});
    EXPECT_FALSE(result_) << "before the file is hashed";
    ASSERT_TRUE(eventually([&] {
        wait(0s);
        return swarm_->calls.size() > 1;
    }));
    EXPECT_THAT(swarm_->calls, ElementsAre("add 1", "flush 1"));
    say(Flushed{id()});
    expect_delivered();
}

TEST_F(DownloadSteps, DownloadOnlyTheFileThatVanishedAfterItsLastPiece) {
    start();
    fetch();
    torrent().have = {true, true};
    fs::remove(torrent().spec.folder / "show/a");
    say(Finished{id()});
    say(Flushed{id()});
    EXPECT_THAT(torrent().spec.have, ElementsAre(false, true));
    finish();
    expect_delivered();
}

TEST_F(DownloadSteps, FailIfAFileVanishesAgainAndAgain) {
    start();
    for (int round = 0; round < 100 && !download_->over(); ++round) {
        fetch();
        fs::remove(torrent().spec.folder / "show/a");
        say(Finished{id()});
        say(Flushed{id()});
        wait(6s);
    }
    ASSERT_EQ(failure(), ExitCode::kMismatch);
    EXPECT_THAT(download_->error()->what(), HasSubstr("show/a: keeps changing"));
}

TEST_F(DownloadSteps, EndInTimeWhereTheSessionDoesNotAnswer) {
    start();
    download_->interrupt();
    wait(1s);
    EXPECT_FALSE(download_->over());
    wait(5s);
    EXPECT_EQ(failure(), ExitCode::kInterrupted);
}

TEST_F(DownloadSteps, SaveEveryFewSecondsWhatCameMeanwhile) {
    start();
    wait(6s);
    EXPECT_THAT(swarm_->saves, IsEmpty()) << "nothing came";
    torrent().status.pieces_have = 1;
    wait(1s);
    wait(1s);
    EXPECT_THAT(swarm_->saves, ElementsAre(1));
}

TEST_F(DownloadSteps, FetchNothingThatIsInItsPlace) {
    fs::copy(folder_ / "origin/show", target_ / "show");
    start();
    EXPECT_TRUE(download_->over());
    EXPECT_FALSE(download_->error());
    ASSERT_TRUE(result_);
    EXPECT_TRUE(result_->already_complete);
    EXPECT_THAT(swarm_->calls, IsEmpty());
}

TEST_F(DownloadSteps, SeedWhatIsInItsPlaceForAsLongAsTheGoalSays) {
    fs::copy(folder_ / "origin/show", target_ / "show");
    options_.goals.seed_for = 1min;
    start();
    EXPECT_EQ(torrent().spec.folder, target_);
    EXPECT_THAT(torrent().spec.have, ElementsAre(true, true));
    wait(59s);
    EXPECT_FALSE(download_->over());
    wait(1s);
    EXPECT_TRUE(download_->over());
    expect_delivered();
}

TEST_F(DownloadSteps, ReplaceOtherContentOnlyWhereTold) {
    write(target_ / "show/a", 'x');
    start();
    EXPECT_EQ(failure(), ExitCode::kMismatch);
    EXPECT_THAT(swarm_->calls, IsEmpty());
    EXPECT_EQ(read(target_ / "show/a"), std::string(kPiece, 'x'));

    options_.force = true;
    start();
    EXPECT_EQ(read(target_ / "show/a"), std::string(kPiece, 'x')) << "until all of the new one is there";
    finish();
    expect_delivered();
}

TEST_F(DownloadSteps, DeliverTheChosenFilesAlone) {
    options_.files = {"b"};
    start();
    EXPECT_THAT(torrent().spec.file_choices, ElementsAre(-2, 0));
    receive(torrent(), 'b');
    say(Finished{id()});
    say(Flushed{id()});
    EXPECT_FALSE(fs::exists(target_ / "show/a"));
    EXPECT_EQ(read(target_ / "show/b"), std::string(kPiece, 'b'));
    EXPECT_EQ(result_->bytes, kPiece);
}

TEST_F(DownloadSteps, GetTheManifestOfAMagnetLinkOnlyOnce) {
    const std::string with_metadata = manifest_;
    const std::string info = with_metadata.substr(with_metadata.find("4:info") + 6);
    magnet_ = "magnet:?xt=urn:btih:" + manifest::parse_manifest(with_metadata, "it").info_hash();
    manifest_.clear();
    start();
    EXPECT_EQ(torrent().spec.magnet, magnet_);
    say(MetadataReceived{id(), info.substr(0, info.size() - 1), with_metadata});
    EXPECT_THAT(swarm_->calls, ElementsAre("add 1", "approve 1"));

    start();
    EXPECT_EQ(torrent().spec.magnet, "");
    EXPECT_NE(torrent().spec.manifest, "");
}

TEST_F(DownloadSteps, GiveUpWhereNothingComesForTooLong) {
    options_.timeout = 30s;
    start();
    torrent().status.state = TorrentStatus::State::kDownloading;
    wait(20s);
    torrent().status.bytes_have = kPiece;
    wait(5s);
    wait(29s);
    EXPECT_FALSE(download_->over());
    EXPECT_THAT(progress_->stalled, HasSubstr("peer"));
    wait(1s);
    say(Flushed{id()});
    say(ResumeDataReady{id(), {true, false}, ""});
    EXPECT_EQ(failure(), ExitCode::kNoPeer);
}

TEST_F(DownloadSteps, WaitWhileTheOriginSendsOlderTorrents) {
    options_.timeout = 30s;
    start();
    torrent().status.state = TorrentStatus::State::kDownloading;
    wait(20s);
    torrent().status.origins_at_work = now_;
    wait(29s);
    say(Flushed{id()});
    say(ResumeDataReady{id(), {false, false}, ""});
    EXPECT_FALSE(download_->over());
    wait(1s);
    say(Flushed{id()});
    say(ResumeDataReady{id(), {false, false}, ""});
    EXPECT_EQ(failure(), ExitCode::kNoPeer);
}

TEST_F(DownloadSteps, KeepWhatIsThereWhereTheDiskIsFull) {
    start();
    receive(torrent(), 'a');
    say(TorrentFailed{id(), "show/b", ENOSPC, "No space left on device"});
    say(Flushed{id()});
    say(ResumeDataReady{id(), {true, false}, ""});
    EXPECT_EQ(failure(), ExitCode::kFileSystem);
    start();
    EXPECT_THAT(torrent().spec.have, ElementsAre(true, false));
}

TEST_F(DownloadSteps, EndWithoutTheSessionWhereThatThrows) {
    start();
    swarm_->on_call = [](const std::string& call) { throw std::runtime_error("no torrent for " + call); };
    say(TorrentFailed{id(), "", 0, "it has failed"});
    EXPECT_EQ(failure(), ExitCode::kFailed);
    EXPECT_THAT(warnings_, Contains(HasSubstr("no torrent for")));
}

TEST_F(DownloadSteps, GiveUpNoSoonerForContentThatTookLongToRead) {
    options_.timeout = 30s;
    options_.force = true;
    checking_takes_ = 60s;
    write(target_ / "show/a", 'x');
    write(target_ / "show/b", 'x');
    start();
    wait(1s);
    EXPECT_FALSE(download_->over());
    wait(31s);
    say(Flushed{id()});
    say(ResumeDataReady{id(), {false, false}, ""});
    EXPECT_EQ(failure(), ExitCode::kNoPeer);
}

TEST_F(DownloadSteps, StartFromAnOlderVersionWhereAnEarlierRunGotNothing) {
    start();
    write(torrent().spec.folder / "show/a", 'x');
    say(TorrentFailed{id(), "show/b", ENOSPC, "No space left on device"});
    say(Flushed{id()});
    say(ResumeDataReady{id(), {false, false}, ""});
    options_.reuse = folder_ / "origin/show";
    start();
    EXPECT_THAT(torrent().spec.have, ElementsAre(true, true));
}

TEST_F(DownloadSteps, ReportSeedingOnlyIfItGoesOn) {
    for (const auto seed_for : {0h, 1h}) {
        options_.goals.seed_for = seed_for;
        fs::remove_all(target_ / "show");
        progress_.reset();
        start();
        now_ += 1s;  // so that a report is due at the delivery
        finish();
        expect_delivered();
        EXPECT_EQ(download_->over(), seed_for == 0h);
        EXPECT_EQ(progress_ && progress_->done, seed_for > 0h);
    }
}

TEST_F(DownloadSteps, ServeNothingThatWasChangedMeanwhile) {
    options_.goals.seed_for = 1h;
    start();
    finish();
    write(target_ / "show/a", 'x');
    await_check();
    EXPECT_EQ(failure(), ExitCode::kMismatch);
    EXPECT_THAT(download_->error()->what(), HasSubstr("changed while it was being seeded"));
}

TEST_F(DownloadSteps, GoOnServingWhatOnlyLooksChanged) {
    options_.goals.seed_for = 1h;
    start();
    finish();
    fs::create_hard_link(target_ / "show/a", folder_ / "a link");
    await_check();
    EXPECT_FALSE(download_->over());
    EXPECT_FALSE(torrent().paused);
}

/// A second process downloads into the same directory. start() and wait() drive that one.
class SecondDownload : public DownloadSteps {
  protected:
    void start_both() {
        start();
        first_swarm_ = std::move(swarm_);
        first_engine_ = std::move(engine_);
        first_claim_ = std::move(claim_);
        first_ = std::move(download_);
        start();
    }
    void finish_first() {
        const auto& [first_id, entry] = *first_swarm_->torrents.begin();
        receive(entry, 'a');
        if (options_.files.empty()) receive(entry, 'b');
        first_engine_->handle(Finished{first_id});
        first_engine_->handle(Flushed{first_id});
        result_.reset();
    }

    std::unique_ptr<FakeSwarm> first_swarm_;
    std::unique_ptr<Engine> first_engine_;
    std::unique_ptr<DownloadClaim> first_claim_;
    std::unique_ptr<Download> first_;
};

TEST_F(SecondDownload, WaitsForTheDeliveryAndNotForTheSeeding) {
    options_.goals.ratio = 100;
    start_both();
    wait(1s);
    EXPECT_THAT(warnings_, ElementsAre(HasSubstr("waiting for another process")));
    EXPECT_THAT(swarm_->calls, IsEmpty());
    finish_first();
    for (int polls = 0; polls < 5 && !result_; ++polls) wait(1s);
    ASSERT_TRUE(result_);
    EXPECT_TRUE(result_->already_complete);
    EXPECT_FALSE(first_->over());
}

TEST_F(SecondDownload, TimesOutOnlyWhileTheFirstMakesNoProgress) {
    options_.timeout = 30s;
    start_both();
    wait(20s);
    TorrentStatus& status = first_swarm_->torrents.begin()->second.status;
    status.downloaded = status.bytes_have = kPiece;
    first_->tick();
    wait(1s);
    wait(29s);
    EXPECT_FALSE(download_->over());
    wait(1s);
    EXPECT_EQ(failure(), ExitCode::kNoPeer);
    finish_first();
    expect_delivered();
}

TEST_F(SecondDownload, TakesOverThePiecesOfAKilledOne) {
    start_both();
    write(first_swarm_->torrents.begin()->second.spec.folder / "show/a", 'a');
    kill(first_, first_claim_);
    wait(1s);
    EXPECT_THAT(torrent().spec.have, ElementsAre(true, false));
    finish();
    expect_delivered();
}

TEST_F(SecondDownload, DoesNotRestartTheTimeoutWhenItTakesOver) {
    options_.timeout = 30s;
    start_both();
    wait(20s);
    kill(first_, first_claim_);
    wait(1s);
    wait(1s);
    wait(10s);
    wait(5s);  // for the session, which does not answer
    EXPECT_EQ(failure(), ExitCode::kNoPeer);
}

TEST_F(SecondDownload, DownloadsOtherFilesAfterTheFirst) {
    options_.files = {"a"};
    start_both();
    options_.files = {"b"};
    start();
    finish_first();
    wait(1s);
    EXPECT_FALSE(result_);
    first_->interrupt();
    wait(1s);
    finish();
    expect_delivered();
}

}  // namespace
}  // namespace shoal::client
