#include "client/policy/zones/zone_member.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <tuple>
#include <vector>

namespace shoal::policy {
namespace {

using namespace std::chrono_literals;

/// The hosts 1 to N of one zone, whose messages arrive at once. Peers from kSeed on are remote seeds.
class OneZone : public testing::Test {
  protected:
    static constexpr std::uint32_t kPieces = 64;
    static constexpr PeerId kSeed = 100;
    static constexpr ZoneId kOwnZone = 1;
    static constexpr ZoneId kSeedZone = 2;

    struct Import {
        PeerId host;
        PeerId source;
        PieceIndex piece;
    };

    void add_host(PeerId id, const std::vector<PeerId>& neighbours,
                  const std::vector<PeerId>& seeds = {kSeed}) {
        const auto has = [this, id](PeerId peer, PieceIndex piece) {
            return peer >= kSeed || pieces_[peer == kThisHost ? id : peer].contains(piece);
        };
        ZoneMember& member = *(hosts_[id] = std::make_unique<ZoneMember>(id, has));
        member.begin(kPieces, kOwnZone);
        member.set_complete(pieces_[id].size() == kPieces);
        for (const PeerId other : neighbours) {
            links_.insert({{id, other}, {other, id}});
            member.local_joined(other, other);
            hosts_.at(other)->local_joined(id, id);
        }
        for (const PeerId seed : seeds) {
            member.remote_joined(seed, kSeedZone);
            member.imports().announced_many(seed);
        }
    }

    /// Each host is connected to all others.
    void add_hosts(PeerId count) {
        std::vector<PeerId> earlier;
        for (PeerId id = 1; id <= count; ++id) {
            add_host(id, earlier);
            earlier.push_back(id);
        }
        settle();
    }

    void settle() {
        for (const auto& [id, member] : hosts_) member->settle();
        exchange();
    }

    void exchange() {
        std::deque<std::tuple<PeerId, PeerId, ZoneMessage>> wire;
        const auto collect = [&](PeerId id) {
            for (const auto& [to, message] : hosts_.at(id)->decide(now_)) wire.emplace_back(id, to, message);
        };
        for (const auto& [id, member] : hosts_)
            if (!frozen_.contains(id)) collect(id);
        for (; !wire.empty(); wire.pop_front()) {
            const auto [from, to, message] = wire.front();
            ++messages_;
            if (message.kind == ZoneMessage::Kind::kShowPiece) running_.push_back({from, to, message.piece});
            if (!hosts_.contains(to) || frozen_.contains(to)) continue;
            hosts_.at(to)->receive(from, message, now_);
            collect(to);
        }
    }

    void give(PeerId id, PieceIndex piece) {
        if (frozen_.contains(id) || !pieces_[id].insert(piece).second) return;
        hosts_.at(id)->set_complete(pieces_[id].size() == kPieces);
        hosts_.at(id)->verified(piece, now_);
        for (const auto& [other, member] : hosts_)
            if (links_.contains({id, other}) && !frozen_.contains(other)) member->announced(id, piece, now_);
    }

    /// A tenth of a second, in which each piece moves one hop and each running import arrives.
    void step() {
        now_ += 100ms;
        const auto before = pieces_;
        for (const auto& [from, to] : links_)
            if (!frozen_.contains(from) && !no_upload_.contains(from) && before.contains(from))
                for (const PieceIndex piece : before.at(from)) give(to, piece);
        for (const Import& import : std::exchange(running_, {})) {
            if (!hosts_.contains(import.host) || frozen_.contains(import.host) ||
                no_download_.contains(import.host))
                continue;
            ++imported_;
            hosts_.at(import.host)->received_block(import.source, now_);
            give(import.host, import.piece);
        }
        if (++steps_ % 10 == 0)
            for (const auto& [id, member] : hosts_)
                if (!frozen_.contains(id)) std::ignore = member->tick(now_, false);
        exchange();
    }

    /// Returns whether these hosts become complete within that time, without ignoring their zone.
    bool complete_within(Duration time, const std::vector<PeerId>& ids) {
        const auto is_complete = [this](PeerId id) { return pieces_[id].size() == kPieces; };
        for (const TimePoint end = now_ + time; now_ < end && !std::ranges::all_of(ids, is_complete);) step();
        return std::ranges::all_of(ids, is_complete);
    }

    void kill(PeerId id) {
        hosts_.erase(id);
        for (const auto& [other, member] : hosts_)
            if (links_.erase({id, other}) + links_.erase({other, id}) > 0) member->left(id, now_);
        exchange();
    }

    [[nodiscard]] std::vector<PeerId> leaders() const {
        std::vector<PeerId> found;
        for (const auto& [id, member] : hosts_)
            if (member->leader() == kThisHost && !frozen_.contains(id)) found.push_back(id);
        return found;
    }

    [[nodiscard]] std::vector<PeerId> all_but(PeerId left_out) const {
        std::vector<PeerId> ids;
        for (const auto& [id, member] : hosts_)
            if (id != left_out) ids.push_back(id);
        return ids;
    }

    void fill(PeerId id) {
        for (PieceIndex piece = 0; piece < kPieces; ++piece) pieces_[id].insert(piece);
    }

    std::map<PeerId, std::unique_ptr<ZoneMember>> hosts_;
    std::map<PeerId, std::set<PieceIndex>> pieces_;
    std::set<std::pair<PeerId, PeerId>> links_;
    std::set<PeerId> frozen_;
    std::set<PeerId> no_upload_;
    std::set<PeerId> no_download_;  ///< their imports never arrive
    std::vector<Import> running_;
    TimePoint now_ = TimePoint() + 1h;
    std::uint32_t imported_ = 0;
    int messages_ = 0;
    int steps_ = 0;
};

TEST_F(OneZone, ImportsEachPieceOnceAndThroughSeveralHosts) {
    add_hosts(4);
    std::set<PeerId> importers;
    for (const Import& import : running_) importers.insert(import.host);
    EXPECT_GT(importers.size(), 1U);
    EXPECT_TRUE(complete_within(10s, {1, 2, 3, 4}));
    EXPECT_EQ(imported_, kPieces);
}

TEST_F(OneZone, HostsInALineAgreeOnOneLeader) {
    add_host(1, {});
    for (PeerId id = 2; id <= 8; ++id) add_host(id, {id - 1});
    settle();
    EXPECT_EQ(leaders().size(), 1U);
    EXPECT_TRUE(complete_within(20s, all_but(0)));
}

TEST_F(OneZone, SendsNothingWithoutRemotePeers) {
    add_host(1, {}, {});
    add_host(2, {1}, {});
    settle();
    for (int n = 0; n < 50; ++n) step();
    EXPECT_EQ(messages_, 0);
}

TEST_F(OneZone, AHostThatIsAloneDownloadsFromAnybodyOnceItHasSettled) {
    add_host(1, {});
    exchange();
    EXPECT_EQ(hosts_.at(1)->mode(), ZoneMode::kImporting);
    EXPECT_TRUE(running_.empty());
    settle();
    EXPECT_EQ(hosts_.at(1)->mode(), ZoneMode::kOpen);
}

TEST_F(OneZone, KeepsTheRequestsOfAHostThatWasAloneWhileTheyArrive) {
    add_host(1, {});
    settle();
    for (PieceIndex piece = 0; piece < kPieces; ++piece) hosts_.at(1)->imports().requested(kSeed, piece);
    add_host(2, {1});
    settle();
    for (PieceIndex piece = 0; piece < kPieces; ++piece) {
        give(1, piece);
        step();
    }
    EXPECT_TRUE(complete_within(1s, {1, 2}));
    EXPECT_EQ(imported_, 0U);
}

TEST_F(OneZone, WithASeedImportsNothingEvenTwoHopsAway) {
    fill(1);
    add_host(1, {}, {});
    add_host(2, {1});
    add_host(3, {2});
    settle();
    EXPECT_EQ(hosts_.at(3)->mode(), ZoneMode::kSupplied);
    EXPECT_TRUE(complete_within(5s, {2, 3}));
    EXPECT_EQ(imported_, 0U);
}

TEST_F(OneZone, ALateHostDisplacesNoLeaderAndImportsNothingTwice) {
    add_hosts(2);
    const std::vector<PeerId> before = leaders();
    step();
    add_host(9, {1, 2});
    settle();
    EXPECT_EQ(leaders(), before);
    EXPECT_TRUE(complete_within(10s, {1, 2, 9}));
    EXPECT_EQ(imported_, kPieces);
}

TEST_F(OneZone, ANewLeaderLearnsOfTheRunningImports) {
    add_hosts(4);
    kill(leaders().at(0));
    EXPECT_EQ(leaders().size(), 1U);
    EXPECT_TRUE(complete_within(10s, all_but(0)));
    EXPECT_EQ(imported_, kPieces);
}

TEST_F(OneZone, AFrozenLeaderIsReplacedWithinSeconds) {
    add_hosts(4);
    step();
    const PeerId leader = leaders().at(0);
    frozen_.insert(leader);
    EXPECT_TRUE(complete_within(8s, all_but(leader)));
    EXPECT_LE(imported_, kPieces + 4);
}

TEST_F(OneZone, AFrozenImporterIsReplacedWithinSeconds) {
    add_hosts(4);
    step();
    const PeerId importer = all_but(leaders().at(0)).at(0);
    frozen_.insert(importer);
    EXPECT_TRUE(complete_within(8s, all_but(importer)));
    EXPECT_LE(imported_, kPieces + 4);
}

TEST_F(OneZone, AnImporterThatReceivesNothingIsReplaced) {
    add_hosts(4);
    no_download_.insert(running_.at(0).host);
    EXPECT_TRUE(complete_within(6s, {1, 2, 3, 4}));
    EXPECT_EQ(imported_, kPieces);
}

TEST_F(OneZone, AnImporterThatForwardsNothingIsReplaced) {
    no_upload_.insert(2);
    add_hosts(4);
    EXPECT_TRUE(complete_within(8s, {1, 3, 4}));
    EXPECT_LE(imported_, kPieces * 5 / 4);
}

TEST_F(OneZone, ALeaderThatForwardsNothingLetsOthersImportItsPieces) {
    add_hosts(4);
    const PeerId leader = leaders().at(0);
    no_upload_.insert(leader);
    EXPECT_TRUE(complete_within(8s, all_but(leader)));
    EXPECT_LE(imported_, kPieces * 5 / 4);
}

TEST_F(OneZone, EachPartOfASplitZoneImportsForItself) {
    add_host(1, {});
    add_host(2, {1});
    add_host(3, {});
    add_host(4, {3});
    settle();
    EXPECT_TRUE(complete_within(10s, {1, 2, 3, 4}));
    EXPECT_EQ(imported_, 2 * kPieces);
}

TEST_F(OneZone, AHostIgnoresAZoneWhoseSeedSendsNothingAndLaterTriesItAgain) {
    fill(1);
    no_upload_.insert(1);
    add_hosts(2);
    for (int n = 0; n < 10 * (ZoneMember::kStallTimeout + 1); ++n) step();
    EXPECT_EQ(hosts_.at(2)->mode(), ZoneMode::kOpen);
    for (int n = 0; n < 100; ++n) step();
    EXPECT_EQ(hosts_.at(2)->mode(), ZoneMode::kSupplied);
}

TEST_F(OneZone, ImportsWhatItsOriginGaveToAnotherZone) {
    fill(1);
    add_hosts(2);
    hosts_.at(1)->grants().exported(7);
    exchange();
    ASSERT_EQ(running_.size(), 1U);
    EXPECT_EQ(running_[0].piece, 7U);
}

TEST_F(OneZone, ASilentSourceIsDisconnectedOnlyIfThereIsAnother) {
    add_host(1, {});
    add_host(2, {1}, {});
    settle();
    ZoneMember& importer = *hosts_.at(1);
    importer.imports().requested(kSeed, running_.at(0).piece);
    for (int n = 0; n < 2 * PieceImports::kSourceTimeout; ++n) EXPECT_TRUE(importer.tick(now_, true).empty());
    importer.remote_joined(kSeed + 1, kSeedZone);
    EXPECT_EQ(importer.tick(now_, true), std::vector{kSeed});
}

TEST(ZoneTurns, GiveEachPieceOfTheSourceToOneZone) {
    constexpr ZoneId kSource = 9;
    std::vector<ZoneTurns> views(3);
    for (ZoneId own = 1; own <= views.size(); ++own) {
        views[own - 1].set_own(own);
        for (const ZoneId zone : {1U, 2U, 3U, kSource}) views[own - 1].add(zone);
        views[own - 1].count_first(kSource);
    }
    for (PieceIndex piece = 0; piece < 100; ++piece)
        EXPECT_EQ(
            std::ranges::count_if(views, [piece](const ZoneTurns& one) { return one.is_own_turn(piece); }),
            1);
}

TEST(ZoneTurns, HaveNoSourceWherePiecesAppearEverywhere) {
    ZoneTurns turns;
    for (int n = 0; n < 10; ++n)
        for (const ZoneId zone : {1U, 2U}) turns.count_first(zone);
    EXPECT_EQ(turns.source(), 0U);
}

}  // namespace
}  // namespace shoal::policy
