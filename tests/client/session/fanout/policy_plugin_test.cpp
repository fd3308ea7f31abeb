#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <libtorrent/bdecode.hpp>
#include <libtorrent/entry.hpp>
#include <libtorrent/error_code.hpp>
#include <libtorrent/ip_filter.hpp>
#include <libtorrent/peer_class.hpp>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "client/policy/have_turns.hpp"
#include "client/session/fanout/fan_out.hpp"
#include "client/session/fanout/fleet_peer.hpp"
#include "client/session/fanout/torrent_policy.hpp"
#include "tests/client/session/loopback_swarm.hpp"
#include "tests/client/session/wire_peer.hpp"

namespace shoal::client {
namespace {

using namespace std::chrono_literals;

constexpr int kPieces = LoopbackContent::kPieces;

/// One that may have the plugin.
class Host : public LoopbackHost {
  public:
    Host(const LoopbackContent& content, int number, bool seed, const std::optional<FanOutOptions>& plugin)
        : LoopbackHost(number) {
        if (plugin) {
            fan_out = std::make_unique<FanOut>(*plugin);
            fan_out->attach(session);
        }
        add_torrent(content.info(), content.folder_for(number, seed), seed);
    }

    std::unique_ptr<FanOut> fan_out;
};

class FanOutSwarm : public testing::Test {
  protected:
    explicit FanOutSwarm(int pieces = kPieces) : content_(pieces) {}

    Host& add(bool seed, bool with_plugin) {
        return add(seed, with_plugin ? std::optional(FanOutOptions()) : std::nullopt);
    }
    Host& add(bool seed, const std::optional<FanOutOptions>& plugin) {
        const int number = static_cast<int>(hosts_.size()) + 1;
        hosts_.push_back(std::make_unique<Host>(content_, number, seed, plugin));
        return *hosts_.back();
    }
    /// @param rate  bytes a second, from loopback too
    static void limit_download(Host& host, int rate) {
        lt::ip_filter all_are_global;
        all_are_global.add_rule(lt::make_address("0.0.0.0"), lt::make_address("255.255.255.255"),
                                1U << static_cast<std::uint32_t>(lt::session::global_peer_class_id));
        host.session.set_peer_class_filter(all_are_global);
        lt::settings_pack slow;
        slow.set_int(lt::settings_pack::download_rate_limit, rate);
        host.session.apply_settings(slow);
    }
    void dial_all() {
        for (const auto& from : hosts_) {
            for (const auto& to : hosts_) {
                if (from.get() < to.get() && !(from->done() && to->done())) from->dial(*to);
            }
        }
    }
    bool all_done() {
        return eventually([this] {
            return std::all_of(hosts_.begin(), hosts_.end(), [](const auto& host) { return host->done(); });
        });
    }
    [[nodiscard]] static double copies(std::uint64_t bytes) {
        return static_cast<double>(bytes) / (double{LoopbackContent::kPieceSize} * kPieces);
    }
    /// What these origins had sent when the swarm had everything, in copies; nothing until then. What they
    /// send after that, as plain seeds, is a matter of the machine's pace.
    std::optional<std::vector<double>> copies_until_release(const std::vector<const Host*>& origins) {
        // Leechers that are complete hang up, and their last HAVEs may never reach an origin.
        const bool over =
            std::all_of(hosts_.begin(), hosts_.end(), [](const auto& host) { return host->done(); });
        std::vector<double> sent;
        for (const Host* origin : origins) {
            const auto status = origin->fan_out->ration_status(content_.info().info_hashes());
            if (!status ||
                !(status->released || (over && status->handed_out == 0 && origin->peers().empty())))
                return std::nullopt;
            sent.push_back(copies(status->bytes_sent));
        }
        return sent;
    }

    LoopbackContent content_;
    std::vector<std::unique_ptr<Host>> hosts_;
};

TEST_F(FanOutSwarm, OneOriginRationsAndEveryLeecherFinishes) {
    const Host& origin = add(true, true);
    origin.torrent.set_upload_limit(2'000'000);  // the status is renewed once a second
    for (int n = 0; n < 4; ++n) add(false, true);
    dial_all();
    std::optional<std::vector<double>> sent;
    ASSERT_TRUE(eventually([&] { return (sent = copies_until_release({&origin})).has_value(); }));
    EXPECT_GE(sent->front(), 1.0);
    EXPECT_LT(sent->front(), 2.0) << "four leechers, and the origin sent no second copy";
    EXPECT_TRUE(all_done());
}

FanOutOptions in_zone(const char* name) {
    FanOutOptions options;
    options.short_trips = true;
    options.zone = std::make_shared<OwnZone>(ZoneName{name, true});
    return options;
}

TEST_F(FanOutSwarm, AZoneThatDoesNotReachTheOriginImportsEverything) {
    const FanOutOptions near = in_zone("near");
    const FanOutOptions far = in_zone("far");
    for (int host = 0; host < 8; ++host) add(false, host < 4 ? near : far);
    dial_all();
    ASSERT_TRUE(eventually([&] { return hosts_.back()->peers().size() == 7; }));
    for (const auto& host : hosts_) host->torrent.set_flags(lt::torrent_flags::disable_pex);
    Host& origin = add(true, near);
    for (std::size_t host = 0; host < 4; ++host) origin.dial(*hosts_[host]);
    EXPECT_TRUE(all_done());
    EXPECT_GE(copies(far.zone->received), 1.0);
    EXPECT_LT(copies(far.zone->received), 2.0) << "four hosts, and no second copy";
}

TEST_F(FanOutSwarm, HostsWithoutAZoneSupplyThoseWithOne) {
    add(true, true);
    add(false, true);
    for (const char* zone : {"a", "a", "b", "b"}) add(false, in_zone(zone));
    dial_all();
    EXPECT_TRUE(all_done());
}

TEST_F(FanOutSwarm, ASeedRepeatsTheHaveOfThePieceThatAnotherZoneImports) {
    FanOutOptions options = in_zone("here");
    options.ration = false;
    const Host& host = add(true, options);
    ASSERT_TRUE(eventually([&] { return host.done(); }));
    WirePeer importer(host.endpoint(), content_.info().info_hashes().v1, "importer", nullptr,
                      WirePeer::Kind::kShoal, "there");
    importer.read_handshake();
    importer.zone({policy::ZoneMessage::Kind::kShowPiece, 7});
    EXPECT_TRUE(eventually([&] {
        while (importer.has_more()) importer.heard.insert(importer.read_message());
        return importer.heard.contains(wire::have(7).substr(4));
    }));
}

TEST_F(FanOutSwarm, IdleNeighboursHearOfEveryPiece) {
    FanOutOptions options;
    options.short_trips = true;
    Host& host = add(false, options);
    std::vector<std::unique_ptr<WirePeer>> idle;
    for (std::size_t n = 0; n < 3 * policy::HaveTurns::kToldAtOnce; ++n) {
        idle.push_back(std::make_unique<WirePeer>(host.endpoint(), content_.info().info_hashes().v1,
                                                  "idle" + std::to_string(n)));
        idle.back()->read_handshake();
        idle.back()->extended_handshake("d1:md11:shoal_slotsi9eee");
        idle.back()->have(0);
    }
    ASSERT_TRUE(eventually([&] { return host.peers(1).size() == idle.size(); }));
    host.dial(add(true, false));
    for (const auto& peer : idle) {
        ASSERT_TRUE(eventually([&] {
            while (peer->has_more()) {
                if (const std::string message = peer->read_message(); message.starts_with('\4'))
                    peer->heard.insert(message);
            }
            return std::ssize(peer->heard) == kPieces;
        }));
    }
}

TEST_F(FanOutSwarm, AStandardLeecherFinishesBesideOurs) {
    add(true, true);
    add(false, true);
    add(false, false);
    add(false, false);
    dial_all();
    EXPECT_TRUE(all_done());
}

TEST_F(FanOutSwarm, StandardLeechersAloneFinish) {
    add(true, true);
    add(false, false);
    add(false, false);
    dial_all();
    EXPECT_TRUE(all_done());
}

TEST_F(FanOutSwarm, OurLeechersFinishFromAStandardSeed) {
    add(true, false);
    add(false, true);
    add(false, true);
    dial_all();
    EXPECT_TRUE(all_done());
}

TEST_F(FanOutSwarm, TwoOriginsDivideTheirWork) {
    const Host& first = add(true, true);
    const Host& second = add(true, true);
    const auto limit = [&](int rate) {
        for (const Host* origin : {&first, &second}) origin->torrent.set_upload_limit(rate);
    };
    limit(10'000);  // next to nothing is handed out before all connections stand
    for (int n = 0; n < 4; ++n) add(false, true);
    dial_all();
    ASSERT_TRUE(eventually([&] {
        return std::all_of(hosts_.begin() + 2, hosts_.end(), [&](const auto& leecher) {
            const auto peers = leecher->peers();
            return peers.count(first.address) + peers.count(second.address) == 2;
        });
    }));
    limit(1'000'000);
    std::optional<std::vector<double>> sent;
    ASSERT_TRUE(eventually([&] { return (sent = copies_until_release({&first, &second})).has_value(); }));
    EXPECT_GT(sent->front(), 0.2);
    EXPECT_GT(sent->back(), 0.2);
    EXPECT_LT(sent->front() + sent->back(), 2.5);
    EXPECT_TRUE(all_done());
}

TEST_F(FanOutSwarm, ALeecherAloneGetsEverything) {
    Host& origin = add(true, true);
    add(false, true);
    dial_all();
    ASSERT_TRUE(all_done());
    EXPECT_LT(copies(static_cast<std::uint64_t>(origin.uploaded())), 1.1);
}

TEST_F(FanOutSwarm, ALeecherOfSomePiecesIsRationedAndGetsOnlyThose) {
    const Host& origin = add(true, true);
    Host& leecher = add(false, true);
    std::vector<lt::download_priority_t> priorities(kPieces, lt::dont_download);
    std::fill_n(priorities.begin(), 3, lt::default_priority);
    leecher.torrent.prioritize_pieces(priorities);
    origin.torrent.set_upload_limit(10'000);  // The count is updated once a second.
    dial_all();
    EXPECT_TRUE(
        eventually([&] { return leecher.fan_out->rationing_origins(content_.info().info_hashes()) == 1; }));
    origin.torrent.set_upload_limit(0);
    ASSERT_TRUE(eventually([&] { return leecher.torrent.status().is_finished; }));
    EXPECT_EQ(leecher.torrent.status().total_payload_download, 3 * LoopbackContent::kPieceSize);
}

TEST_F(FanOutSwarm, ALateJoinerFinishesAfterTheOriginLeft) {
    add(true, true);
    add(false, true);
    add(false, true);
    dial_all();
    ASSERT_TRUE(all_done());
    hosts_.erase(hosts_.begin());
    add(false, true);
    dial_all();
    EXPECT_TRUE(all_done());
}

TEST_F(FanOutSwarm, ANeighbourThatFallsSilentWhileOthersGoOnIsHungUpOn) {
    FanOutOptions options;
    options.neighbour_silence = 100ms;
    Host& host = add(false, options);
    WirePeer dead(host.endpoint(), content_.info().info_hashes().v1, "dead");
    WirePeer alive(host.endpoint(), content_.info().info_hashes().v1, "alive");
    for (policy::PieceIndex piece = 0; piece < 8; ++piece) dead.have(piece);
    ASSERT_TRUE(eventually([&] { return host.peers(8) == std::set<std::string>{"dead"}; }));
    // So far it sent all HAVEs that there were: of twelve more it would have sent twelve.
    for (policy::PieceIndex piece = 0; piece < 12; ++piece) alive.have(piece);
    ASSERT_TRUE(eventually([&] { return host.peers() == std::set<std::string>{"alive"}; }));
    dead.wait_for_end();
}

TEST_F(FanOutSwarm, ALeecherServesManyAtOnceOnceAPieceCameFast) {
    FanOutOptions options;
    options.slots.most = options.slots.fewest + 1;  // "fast" on any machine: a piece a second
    add(true, true);
    Host& leecher = add(false, options);
    dial_all();
    ASSERT_TRUE(eventually([&] {
        const auto settings = leecher.session.get_settings();
        return settings.get_int(lt::settings_pack::unchoke_slots_limit) ==
               static_cast<int>(options.slots.most);
    }));
    EXPECT_TRUE(all_done());
}

TEST_F(FanOutSwarm, AHaveToANeighbourThatAsksForNothingComesWithAnUnchoke) {
    const std::string unchoke(1, 1);
    constexpr char kHave = 4;
    Host& host = add(false, true);
    const Host& seed = add(true, false);
    WirePeer idle(host.endpoint(), content_.info().info_hashes().v1, "idle");
    idle.read_handshake();
    idle.interested();
    while (idle.read_message() != unchoke) continue;
    host.dial(seed);
    for (int haves = 0; haves < 8;) {
        const std::string message = idle.read_message();
        if (message.empty() || message[0] != kHave) continue;
        ++haves;
        EXPECT_EQ(idle.read_message(), unchoke);
    }
}

TEST_F(FanOutSwarm, AHostThatDownloadsServesOthersOnlyWhileNoneOfOursWaits) {
    constexpr char kUnchoke = 1;
    constexpr char kHave = 4;
    constexpr char kPiece = 7;
    constexpr char kReject = 16;
    Host& host = add(false, true);
    const Host& seed = add(true, false);
    limit_download(host, 1 << 16);
    // A peer gets the pieces of its "allowed fast" set (BEP 6) even while it is choked.
    lt::settings_pack nothing_while_choked;
    nothing_while_choked.set_int(lt::settings_pack::allowed_fast_set_size, 0);
    host.session.apply_settings(nothing_while_choked);
    const auto hash = content_.info().info_hashes().v1;
    auto ours = std::make_unique<WirePeer>(host.endpoint(), hash, "ours");
    ours->read_handshake();
    ours->interested();
    WirePeer other(host.endpoint(), hash, "other", nullptr, WirePeer::Kind::kStandard);
    other.read_handshake();
    other.interested();
    host.dial(seed);
    const auto read = [&](const std::string& wanted) {
        std::string message;
        while (message.empty() || wanted.find(message[0]) == std::string::npos)
            message = other.read_message();
        return message;
    };
    const auto piece = static_cast<policy::PieceIndex>(read({kHave})[4]);
    other.request(piece);
    EXPECT_EQ(read({kPiece, kReject})[0], kReject);
    ours.reset();
    read({kUnchoke});
    other.request(piece);
    EXPECT_EQ(read({kPiece, kReject})[0], kPiece);
    EXPECT_FALSE(host.done());
}

TEST_F(FanOutSwarm, HostsThatAgreeUponSlotsFinish) {
    FanOutOptions options;
    options.short_trips = true;
    const Host& origin = add(true, options);
    origin.torrent.set_upload_limit(2'000'000);  // the status is renewed once a second
    for (int n = 0; n < 6; ++n) add(false, options);
    dial_all();
    std::optional<std::vector<double>> sent;
    ASSERT_TRUE(eventually([&] { return (sent = copies_until_release({&origin})).has_value(); }));
    EXPECT_LT(sent->front(), 2.0);
    EXPECT_TRUE(all_done());
    // Who comes when the origin is a plain seed needs a slot of it too.
    Host& late = add(false, options);
    late.dial(origin);
    EXPECT_TRUE(eventually([&] { return late.done(); }));
}

/// Its neighbours ask for nothing, and would lose their slots for that while a host gets many pieces.
class FanOutSwarmOfFewPieces : public FanOutSwarm {
  protected:
    FanOutSwarmOfFewPieces() : FanOutSwarm(policy::kSilentPieces / 2) {}
};

TEST_F(FanOutSwarmOfFewPieces, ThreeNeighboursHaveASlotUntilTheyNeedNone) {
    FanOutOptions options;
    options.short_trips = true;
    Host& host = add(false, options);
    const auto hash = content_.info().info_hashes().v1;
    std::vector<std::unique_ptr<WirePeer>> neighbours;
    for (int n = 0; n < 5; ++n) {
        neighbours.push_back(std::make_unique<WirePeer>(host.endpoint(), hash, "host" + std::to_string(n)));
        neighbours.back()->read_handshake();
        neighbours.back()->extended_handshake("d1:md11:shoal_slotsi9eee");
        neighbours.back()->interested();
    }
    host.dial(add(true, false));
    const std::string offer{20, 9, 0};
    const auto offered = [&] {
        return std::count_if(neighbours.begin(), neighbours.end(), [&](const auto& neighbour) {
            while (neighbour->has_more()) neighbour->heard.insert(neighbour->read_message());
            return neighbour->heard.count(offer) != 0;
        });
    };
    ASSERT_TRUE(eventually([&] { return offered() == 3; }));
    ASSERT_TRUE(eventually([&] { return host.done(); }));
    EXPECT_EQ(offered(), 3);
    for (const auto& neighbour : neighbours) {
        if (neighbour->heard.count(offer) == 0) continue;
        neighbour->slots(2);
        break;
    }
    EXPECT_TRUE(eventually([&] { return offered() == 4; }));
}

/// One connection's plugin by itself: what it says to libtorrent does not need a connection.
class AskingAfterAChoke : public FanOutSwarm {
  protected:
    std::shared_ptr<TorrentPolicy> torrent(bool seed) {
        return std::make_shared<TorrentPolicy>(add(seed, false).torrent, std::make_shared<FanOutOptions>(), 1,
                                               1, std::make_shared<FanOutView>(), std::make_shared<Uplink>());
    }
    template <typename Role>
    std::unique_ptr<FleetPeer> peer_with(std::unique_ptr<Role> FleetPeer::*role,
                                         const std::shared_ptr<TorrentPolicy>& policy) {
        auto peer = std::make_unique<FleetPeer>(nobody_, policy);
        *peer.*role = std::make_unique<Role>(*peer, *policy);
        return peer;
    }
    static void expect_grace(FleetPeer& ours, FleetPeer& strange) {
        const lt::error_code asked(lt::errors::too_many_requests_when_choked);
        EXPECT_TRUE(ours.can_disconnect(asked))
            << "never unchoked: there is no choke that it could have missed";
        ours.sent_choke();
        strange.sent_choke();
        EXPECT_FALSE(ours.can_disconnect(asked));
        EXPECT_TRUE(ours.can_disconnect(lt::error_code(lt::errors::invalid_have)));
        EXPECT_TRUE(strange.can_disconnect(asked));
    }
    lt::peer_connection_handle nobody_{
        decltype(std::declval<lt::peer_connection_handle>().native_handle())::weak_type{}};
};

TEST_F(AskingAfterAChoke, EndsNoConnectionOfALeecher) {
    const auto policy = torrent(false);
    const auto ours = peer_with(&FleetPeer::leecher, policy);
    lt::entry handshake;
    ours->add_handshake(handshake);
    EXPECT_TRUE(ours->on_extension_handshake(lt::bdecode("d5:shoaldee")));
    // A second handshake must not take the role away, for nobody would uncount the neighbour.
    EXPECT_TRUE(ours->on_extension_handshake(lt::bdecode("de")));
    expect_grace(*ours, *peer_with(&FleetPeer::leecher, policy));
}

TEST_F(AskingAfterAChoke, EndsNoConnectionOfAnOrigin) {
    const auto policy = torrent(true);
    const auto ours = peer_with(&FleetPeer::origin, policy);
    EXPECT_TRUE(ours->on_extension_handshake(lt::bdecode("d5:shoald6:rationi7eee")));
    expect_grace(*ours, *peer_with(&FleetPeer::origin, policy));
    EXPECT_TRUE(ours->can_disconnect(lt::error_code(lt::errors::timed_out_no_request)))
        << "it rations nothing";
}

TEST_F(AskingAfterAChoke, EndsNoConnectionOfAnotherClientThatWaitsForOurs) {
    const auto policy = torrent(false);
    const auto other = peer_with(&FleetPeer::standard, policy);
    const lt::error_code asked(lt::errors::too_many_requests_when_choked);
    EXPECT_TRUE(other->can_disconnect(asked));
    other->sent_choke();
    EXPECT_FALSE(other->can_disconnect(asked));
    EXPECT_TRUE(other->can_disconnect(lt::error_code(lt::errors::invalid_have)));
}

}  // namespace
}  // namespace shoal::client
