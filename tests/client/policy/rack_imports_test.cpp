#include "client/policy/rack_imports.hpp"

#include <gtest/gtest.h>

#include <initializer_list>
#include <set>

namespace shoal::policy {
namespace {

/// A host whose two outsiders have everything. Its mates keep up with it unless they are `dead`.
struct Importer {
    static constexpr std::uint32_t kPieces = 400;
    static constexpr PeerId kOutsider = 100;

    Importer(PeerId self, std::initializer_list<PeerId> rack)
        : imports(
              self, wanted,
              {[this](PeerId peer, PieceIndex piece) { return peer >= kOutsider || in_rack.contains(piece); },
               [this](PeerId peer) { return dead.contains(peer) ? 0 : wanted.here(); }}) {
        wanted.begin({kPieces, WantedPieces::kBlock, 0});
        for (const PeerId mate : rack) {
            if (mate != self) imports.mate_joined(mate, mate);
        }
        imports.outsider_joined(kOutsider);
        imports.outsider_joined(kOutsider + 1);
        imports.announced_many();
    }

    /// What it imports from those that are not `dead`.
    std::set<PieceIndex> run() {
        std::set<PieceIndex> got;
        for (auto next = imports.take_imports(); !next.empty(); next = imports.take_imports()) {
            EXPECT_LE(next.size(), RackImports::kAtOnce);
            for (const auto& [from, piece] : next) {
                if (dead.contains(from)) continue;
                imports.received(from);
                wanted.verified(piece);
                imports.verified(piece);
                got.insert(piece);
            }
        }
        return got;
    }

    std::set<PieceIndex> in_rack;
    std::set<PeerId> dead;
    WantedPieces wanted;
    RackImports imports;
};

TEST(RackImports, BringEachPieceIntoTheRackOnce) {
    std::set<PieceIndex> all;
    for (PeerId host = 1; host <= 4; ++host) {
        const std::set<PieceIndex> share = Importer(host, {1, 2, 3, 4}).run();
        EXPECT_GT(share.size(), Importer::kPieces / 5);
        for (const PieceIndex piece : share) EXPECT_TRUE(all.insert(piece).second) << piece;
    }
    EXPECT_EQ(all.size(), Importer::kPieces);
}

TEST(RackImports, AreNotWhatAMateHas) {
    Importer host(1, {2, 3});
    host.in_rack = Importer(1, {2, 3}).run();
    EXPECT_TRUE(host.run().empty());
}

TEST(RackImports, TakeOverTheShareOfAMateThatFallsBehind) {
    Importer host(1, {2, 3, 4});
    host.dead = {4};
    EXPECT_EQ(host.run(), Importer(1, {2, 3}).run());
}

TEST(RackImports, TakeOverTheShareOfAMateThatLeaves) {
    Importer host(1, {2, 3, 4});
    std::set<PieceIndex> got = host.run();
    host.imports.left(4);
    got.merge(host.run());
    EXPECT_EQ(got, Importer(1, {2, 3}).run());
}

TEST(RackImports, GoAroundAnOutsiderThatSendsNothing) {
    Importer host(1, {2, 3});
    host.dead = {Importer::kOutsider};
    EXPECT_EQ(host.run(), Importer(1, {2, 3}).run());
}

TEST(RackImports, AreNoneWithFewMates) {
    Importer host(1, {2});
    EXPECT_FALSE(host.imports.divides());
    EXPECT_TRUE(host.run().empty());
}

TEST(RackImports, DoNotRelyOnMatesThatBringNothing) {
    Importer host(1, {2, 3});
    host.run();
    host.imports.tick();
    EXPECT_TRUE(host.imports.divides());
    host.imports.tick();
    EXPECT_FALSE(host.imports.divides());
    for (int tick = 0; tick < 3; ++tick) {
        host.imports.received(2);
        host.imports.tick();
    }
    EXPECT_TRUE(host.imports.divides());
}

}  // namespace
}  // namespace shoal::policy
