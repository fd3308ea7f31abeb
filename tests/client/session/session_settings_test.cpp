#include "client/session/session_settings.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <libtorrent/session_params.hpp>
#include <libtorrent/settings_pack.hpp>

#include "client/session/internals/unbound_address.hpp"
#include "client/session/interop/utp_refusal.hpp"

namespace shoal::client {
namespace {

using pack = lt::settings_pack;

pack settings(const SessionProfile& profile) {
    return make_session_params(profile).settings;
}

TEST(SessionSettings, IsSafeForAPrivateNetworkByDefault) {
    const pack s = settings({});
    EXPECT_FALSE(s.get_bool(pack::enable_upnp));
    EXPECT_FALSE(s.get_bool(pack::enable_natpmp));
    EXPECT_EQ(s.get_str(pack::dht_bootstrap_nodes), "");
    EXPECT_FALSE(s.get_bool(pack::enable_outgoing_utp));
    EXPECT_TRUE(s.get_bool(pack::enable_incoming_utp)) << "for sockets that UtpRefusal can't guard";
    EXPECT_EQ(s.get_str(pack::peer_fingerprint).substr(0, 3), "-SH");
}

TEST(SessionSettings, GivesLibtorrentTheDocumentedResourceLimits) {
    const pack s = settings({});
    EXPECT_EQ(s.get_int(pack::max_peerlist_size), 3000);
    EXPECT_EQ(s.get_int(pack::max_allowed_in_request_queue), 10'000);
    EXPECT_EQ(s.get_int(pack::max_queued_disk_bytes), 8 << 20);
    EXPECT_EQ(s.get_int(pack::max_metadata_size), 256 << 20);
    EXPECT_EQ(s.get_int(pack::dht_max_torrents), 2000);
    EXPECT_EQ(s.get_int(pack::dht_max_peers), 500);
    EXPECT_EQ(s.get_int(pack::dht_max_peers_reply), 20);
    EXPECT_EQ(s.get_int(pack::dht_block_ratelimit), 100'000);
    EXPECT_EQ(s.get_int(pack::dht_max_dht_items), 700);
}

TEST(SessionSettings, RefusesUtpWhereItDialsOverTcpAlone) {
    const auto refusals = [](Network network) {
        SessionProfile profile;
        profile.network = network;
        const auto extensions = make_session_params(profile).extensions;
        return std::count_if(extensions.begin(), extensions.end(), [](const auto& plugin) {
            return dynamic_cast<const UtpRefusal*>(plugin.get()) != nullptr;
        });
    };
    EXPECT_EQ(refusals(Network::kFleet), 1);
    EXPECT_EQ(refusals(Network::kWan), 1);
    EXPECT_EQ(refusals(Network::kInternet), 0);
}

TEST(SessionSettings, SwitchesEveryWayOfFindingPeers) {
    SessionProfile profile;
    EXPECT_TRUE(settings(profile).get_bool(pack::enable_dht));
    EXPECT_FALSE(settings(profile).get_bool(pack::enable_lsd)) << "LocalDiscovery takes its place";
    profile.dht = false;
    profile.dht_bootstrap = {"10.0.0.1:6881", "node:6882"};
    EXPECT_FALSE(settings(profile).get_bool(pack::enable_dht));
    EXPECT_EQ(settings(profile).get_str(pack::dht_bootstrap_nodes), "") << "DhtRejoin adds them";
    SessionProfile in_public = profile;
    in_public.network = Network::kInternet;
    EXPECT_EQ(settings(in_public).get_str(pack::dht_bootstrap_nodes), "10.0.0.1:6881,node:6882");
}

TEST(SessionSettings, TakesAnotherPortOnlyWhenNoneWasAskedFor) {
    EXPECT_EQ(settings({}).get_str(pack::listen_interfaces),
              fmt::format("{}:6881,[{}]:6881", internals::unbound_alias(IpAddress::v4({})).to_string(),
                          internals::unbound_alias(IpAddress::v6({})).to_string()));
    EXPECT_TRUE(settings({}).get_bool(pack::listen_system_port_fallback));
    SessionProfile profile;
    profile.listen = {*Endpoint::parse("127.0.0.1:7000"), *Endpoint::parse("[::1]:0")};
    EXPECT_EQ(settings(profile).get_str(pack::listen_interfaces), "127.0.0.1:7000,[::1]:0");
    EXPECT_FALSE(settings(profile).get_bool(pack::listen_system_port_fallback));
    EXPECT_EQ(settings(profile).get_int(pack::max_retry_port_bind), 0);
    profile.listen = {*Endpoint::parse("127.0.0.1:0")};
    EXPECT_TRUE(settings(profile).get_bool(pack::listen_system_port_fallback));
}

TEST(SessionSettings, PassesLimitsThatFit) {
    SessionProfile profile;
    profile.limit_up = 1000;
    profile.limit_down = 5'000'000'000;  // 40 Gbit/s: above what 32 bits hold
    EXPECT_EQ(settings(profile).get_int(pack::upload_rate_limit), 1000);
    EXPECT_EQ(settings(profile).get_int(pack::download_rate_limit), 2'147'483'646) << "0 would be no limit";
}

TEST(SessionSettings, CountsConnectionsOfStrangersToo) {
    const NetworkProfile& fleet = network_profile(Network::kFleet);
    EXPECT_EQ(torrent_limit(fleet, 60), 20) << "dialled, and three times as many in all";
    EXPECT_EQ(torrent_limit(fleet, 1), 1);
    EXPECT_EQ(session_limit(fleet, 9000, SIZE_MAX), 3000);
    EXPECT_EQ(session_limit(fleet, 9000, 1000), 266) << "files are left for content";
    EXPECT_EQ(session_limit(fleet, 9000, 128), 18) << "and for the daemon itself";
    EXPECT_EQ(session_limit(fleet, 9000, 64), 4);
    EXPECT_EQ(session_limit(network_profile(Network::kInternet), 200, SIZE_MAX), 200);
}

TEST(SessionSettings, DialsFromTheOriginButNotFromFinishedHosts) {
    SessionProfile profile;
    EXPECT_FALSE(settings(profile).get_bool(pack::seeding_outgoing_connections));
    profile.origin = true;
    EXPECT_TRUE(settings(profile).get_bool(pack::seeding_outgoing_connections));
}

}  // namespace
}  // namespace shoal::client
