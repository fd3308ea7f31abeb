#include "client/session/membership/member_check.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>

#include "client/session/internals/handshake.hpp"
#include "tests/client/session/loopback_swarm.hpp"
#include "tests/client/session/wire_peer.hpp"

namespace shoal::client {
namespace {

/// Records what reaches a plugin after the check.
struct LaterPlugin : lt::torrent_plugin {
    struct Peer : lt::peer_plugin {
        explicit Peer(LaterPlugin& plugin) : owner(plugin) {}
        bool on_extension_handshake(const lt::bdecode_node& handshake) override {
            ++(handshake.dict_size() == 0 ? owner.erased : owner.handshakes);
            return true;
        }
        void on_disconnect(const lt::error_code&) override { ++owner.closed; }
        LaterPlugin& owner;
    };
    std::shared_ptr<lt::peer_plugin> new_connection(const lt::peer_connection_handle& connection) override {
        const Lock lock(mutex);
        own_ids.insert(internals::own_peer_id(connection));
        return std::make_shared<Peer>(*this);
    }
    std::atomic<int> erased = 0;
    std::atomic<int> handshakes = 0;
    std::atomic<int> closed = 0;
    Mutex mutex;
    std::set<std::string> own_ids SHOAL_GUARDED_BY(mutex);
};

struct MemberHost {
    MemberHost(int number, std::vector<std::string> peer_keys, const LoopbackContent& content, bool seed)
        : membership{.peer_keys = std::move(peer_keys), .admitted = {}, .announce_url = {}},
          host(number, params(number)) {
        host.session.add_extension(
            [plugin = later](const lt::torrent_handle&, lt::client_data_t) { return plugin; });
        host.add_torrent(content.info(), content.folder_for(number, seed), seed);
    }
    [[nodiscard]] lt::session_params params(int number) const {
        lt::session_params result = LoopbackHost::params(number);
        result.settings.set_bool(lt::settings_pack::close_redundant_connections, false);
        require_membership(result, keys);
        return result;
    }
    void reload() {
        ++membership.version;
        ASSERT_TRUE(eventually([&] { return keys->refresh(MemberKeys::Clock::now()); }));
    }

    Membership membership;
    std::shared_ptr<MemberKeys> keys = std::make_shared<MemberKeys>([this] { return membership; });
    std::shared_ptr<LaterPlugin> later = std::make_shared<LaterPlugin>();
    LoopbackHost host;
};

TEST(MemberCheck, HostsWithOneKeyInCommonTransferUntilItIsRetired) {
    const LoopbackContent content;
    MemberHost origin(1, {"new", "old"}, content, true);
    MemberHost member(2, {"old"}, content, false);
    member.host.dial(origin.host);
    ASSERT_TRUE(eventually([&] { return member.host.done(); }));
    ASSERT_EQ(origin.later->closed, 0);
    origin.membership.peer_keys = {"new"};
    origin.reload();
    EXPECT_TRUE(eventually([&] { return origin.later->closed > 0; }));
}

TEST(MemberCheck, AHostWithAnotherKeyGetsNothingAndReachesNoPlugin) {
    const LoopbackContent content;
    MemberHost origin(1, {"ours"}, content, true);
    MemberHost outsider(2, {"theirs"}, content, false);
    outsider.host.dial(origin.host);
    ASSERT_TRUE(eventually([&] { return origin.later->closed > 0; }));
    EXPECT_EQ(origin.host.uploaded(), 0);
    EXPECT_EQ(origin.later->handshakes + outsider.later->handshakes, 0);
    EXPECT_GT(origin.later->erased, 0);
    EXPECT_TRUE(eventually([&] { return outsider.later->closed > 0; }));
}

TEST(MemberCheck, AStandardClientGetsMetadataAndPiecesOnlyWhenItsAddressIsAdmitted) {
    const LoopbackContent content;
    MemberHost origin(1, {"ours"}, content, true);
    LoopbackHost standard(2);
    lt::add_torrent_params magnet;
    magnet.info_hashes = content.info().info_hashes();
    magnet.save_path = content.folder_for(2, false).string();
    magnet.flags &= ~(lt::torrent_flags::auto_managed | lt::torrent_flags::paused);
    standard.torrent = standard.session.add_torrent(magnet);
    standard.dial(origin.host);
    ASSERT_TRUE(eventually([&] { return origin.later->closed > 0; }));
    EXPECT_FALSE(standard.torrent.status().has_metadata);

    origin.membership.admitted = {IpNetwork::parse("127.0.0.0/8").value()};
    origin.reload();
    standard.session.remove_torrent(standard.torrent);
    standard.torrent = standard.session.add_torrent(magnet);
    standard.dial(origin.host);
    EXPECT_TRUE(eventually([&] { return standard.done(); }));
}

TEST(MemberCheck, EachConnectionHasANewChallenge) {
    const LoopbackContent content;
    MemberHost origin(1, {"ours"}, content, true);
    ASSERT_TRUE(eventually([&] { return origin.host.done(); }));
    for (const char* const name : {"first", "second", "third"})
        WirePeer(origin.host.endpoint(), content.info().info_hashes().v1, name).wait_for_end();
    const Lock lock(origin.later->mutex);
    EXPECT_EQ(origin.later->own_ids.size(), 3U);
}

}  // namespace
}  // namespace shoal::client
