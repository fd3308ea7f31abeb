#include "client/torrent/engine.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <set>
#include <stdexcept>

#include "tests/client/swarm/fake_swarm.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

struct NumberedTorrent : RecordedDestination<DestinationRecord>, Torrent {
    explicit NumberedTorrent(int given) : Torrent(destination), number(given) {}
    int number;
};

class TorrentEngine : public testing::Test, public TorrentOwner {
  protected:
    static int number_of(const Torrent& torrent) {
        return static_cast<const NumberedTorrent&>(torrent).number;
    }

    Torrent& serve(int number) {
        manifest::Manifest parsed;
        parsed.single_file = true;
        parsed.files.emplace_back();
        std::ofstream(folder_ / std::to_string(number)) << "as it was";
        Torrent& torrent = torrents_.try_emplace(number, number).first->second;
        torrent.watch = std::make_unique<ContentWatch>(parsed, folder_ / std::to_string(number));
        engine_.add(torrent, *this);
        engine_.join(torrent, {});
        return torrent;
    }
    void edit(int number) { std::ofstream(folder_ / std::to_string(number), std::ios::app) << "!"; }

    void guarded(Torrent& torrent, const std::function<void()>& step) override {
        const int number = number_of(torrent);
        try {
            step();
        } catch (const std::runtime_error&) {
            failed_.push_back(number);
        }
    }
    void on_event(Torrent& torrent, const Event& /*event*/) override { told_.push_back(number_of(torrent)); }
    [[nodiscard]] bool is_in_use(const Torrent& torrent) const override {
        return !unused_.contains(number_of(torrent));
    }
    void content_changed(Torrent& torrent, const std::string& seen, bool /*is_damaged*/) override {
        changed_.push_back(number_of(torrent));
        if (number_of(torrent) == 1) throw std::runtime_error("its own error");
        engine_.inspect(torrent, {seen}, nullptr);
    }
    void inspected(Torrent& torrent, Inspecting /*ended*/) override {
        told_.push_back(number_of(torrent));
        torrents_.clear();
    }

    test::TemporaryFolder folder_;
    FakeSwarm swarm_;
    Engine engine_{swarm_};
    std::map<int, NumberedTorrent> torrents_;
    std::set<int> unused_;
    std::vector<int> changed_;
    std::vector<int> failed_;
    std::vector<int> told_;
};

TEST_F(TorrentEngine, PassesEventsOnOnlyWhileTheTorrentIsInTheSwarm) {
    Torrent& torrent = serve(2);
    const TorrentId first = torrent.transfer.id();
    engine_.handle(ContentChecked{first});
    EXPECT_THAT(told_, ElementsAre(2));
    torrent.transfer.leave();
    engine_.handle(ContentChecked{first});
    engine_.join(torrent, {});
    engine_.handle(ContentChecked{first});
    EXPECT_THAT(told_, ElementsAre(2));
    const TorrentId second = torrent.transfer.id();
    EXPECT_EQ(engine_.find(second), &torrent);
    torrents_.clear();
    EXPECT_EQ(engine_.find(second), nullptr);
}

TEST_F(TorrentEngine, PausesWhatWasEditedAndReportsItOnce) {
    serve(1);
    const TorrentId id = serve(2).transfer.id();
    engine_.poll_files(10, 10);
    EXPECT_THAT(changed_, IsEmpty());
    edit(2);
    engine_.poll_files(10, 10);
    engine_.poll_files(10, 10);
    engine_.handle(TorrentFailed{id, "2", 0, "was written to", true});
    EXPECT_THAT(changed_, ElementsAre(2));
    EXPECT_TRUE(swarm_.torrents.at(id).paused);
}

TEST_F(TorrentEngine, GoesOnAfterTheErrorOfOneTorrent) {
    for (const int number : {1, 2}) {
        serve(number);
        edit(number);
    }
    engine_.poll_files(10, 10);
    EXPECT_THAT(failed_, ElementsAre(1));
    EXPECT_THAT(changed_, ElementsAre(1, 2));
}

TEST_F(TorrentEngine, ChecksTheTorrentsInUseInTurn) {
    for (const int number : {2, 3, 4, 5}) {
        serve(number);
        edit(number);
    }
    unused_ = {3};
    engine_.poll_files(1, 10);
    EXPECT_THAT(changed_, ElementsAre(2));
    engine_.poll_files(10, 2);
    EXPECT_THAT(changed_, ElementsAre(2, 4));
    engine_.poll_files(10, 2);
    EXPECT_THAT(changed_, ElementsAre(2, 4, 5));
}

TEST_F(TorrentEngine, ForgetsTheChecksOfDestroyedTorrents) {
    for (const int number : {2, 3}) {
        serve(number);
        edit(number);
    }
    engine_.poll_files(10, 10);
    engine_.poll_checks();
    EXPECT_THAT(told_, ElementsAre(2));
    EXPECT_FALSE(engine_.has_checks());
}

}  // namespace
}  // namespace shoal::client
