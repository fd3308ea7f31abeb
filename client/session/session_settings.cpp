#include "client/session/session_settings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <libtorrent/alert.hpp>
#include <libtorrent/extensions/ut_metadata.hpp>
#include <libtorrent/extensions/ut_pex.hpp>
#include <libtorrent/fingerprint.hpp>
#include <libtorrent/ip_filter.hpp>
#include <libtorrent/peer_class.hpp>
#include <libtorrent/session.hpp>
#include <libtorrent/session_params.hpp>
#include <libtorrent/settings_pack.hpp>
#include <limits>
#include <string>

#include "client/session/abuse/metadata_limit.hpp"
#include "client/session/internals/library_version.hpp"
#include "client/session/internals/private_dht.hpp"
#include "client/session/interop/request_limits.hpp"
#include "client/session/interop/udp_receive_buffer.hpp"
#include "client/session/interop/utp_refusal.hpp"
#include "client/session/listen_settings.hpp"
#include "client/session/membership/member_check.hpp"
#include "client/session/torrent/torrent_control.hpp"
#include "client/session/torrent/torrent_params.hpp"
#include "client/session/transport/own_address.hpp"
#include "client/session/trust.hpp"
#include "client/swarm/network_profile.hpp"
#include "common/base/version.hpp"
#include "common/posix/open_files.hpp"
#include "common/posix/usable_cores.hpp"
#include "manifest/ceiling.hpp"

namespace shoal::client {
namespace {

using pack = lt::settings_pack;

constexpr int kMiB = 1 << 20;

std::string join(const std::vector<std::string>& items) {
    return fmt::format("{}", fmt::join(items, ","));
}

void set_identity(pack& s) {
    int major = 0;
    int minor = 0;
    int tiny = 0;
    std::sscanf(std::string(version()).c_str(), "%d.%d.%d", &major, &minor, &tiny);
    s.set_str(pack::peer_fingerprint, lt::generate_fingerprint("SH", major, minor, tiny));  // BEP 20
    s.set_str(pack::user_agent, fmt::format("shoal/{}", version()));
}

void set_transport(pack& s, const NetworkProfile& network) {
    s.set_bool(pack::enable_outgoing_utp, network.utp);
    // Where TCP alone is wanted UtpRefusal answers; libtorrent would let a client wait.
    s.set_bool(pack::enable_incoming_utp, true);
    s.set_int(pack::mixed_mode_algorithm, network.utp ? pack::peer_proportional : pack::prefer_tcp);
    s.set_bool(pack::ssrf_mitigation, !network.trusts_manifests);
    s.set_bool(pack::enable_upnp, network.map_ports);
    s.set_bool(pack::enable_natpmp, network.map_ports);
    s.set_bool(pack::allow_multiple_connections_per_ip, network.several_peers_an_address);
    // The kernel tunes socket buffers by itself as long as nobody sets them (0, the default).
}

template <auto kCreate>
struct ForEachTorrent final : lt::plugin {
    std::shared_ptr<lt::torrent_plugin> new_torrent(const lt::torrent_handle& torrent,
                                                    lt::client_data_t data) override {
        return kCreate(torrent, data);
    }
};

/// Adds PEX (BEP 11) and metadata exchange (BEP 9). libtorrent's third default plugin would ban peers for
/// ever.
lt::session_params with_standard_plugins(pack settings) {
    return {std::move(settings),
            {std::make_shared<ForEachTorrent<lt::create_ut_pex_plugin>>(),
             std::make_shared<ForEachTorrent<lt::create_ut_metadata_plugin>>()}};
}

void set_rates(pack& s, const SessionProfile& profile) {
    s.set_int(pack::upload_rate_limit, native_rate(profile.limit_up));
    s.set_int(pack::download_rate_limit, native_rate(profile.limit_down));
    // Limits say what the content may use; a few percent of headers on top surprise nobody.
    s.set_bool(pack::rate_limit_ip_overhead, false);
}

void set_requests(pack& s, const NetworkProfile& network) {
    s.set_int(pack::request_queue_time, network.request_queue_time);
    s.set_int(pack::max_out_request_queue, network.request_queue);
    s.set_int(pack::max_allowed_in_request_queue, RequestLimits::kTakenFromOthers);
    s.set_int(pack::request_timeout, network.request_timeout);
    s.set_int(pack::piece_timeout, network.piece_timeout);
    // A peer on parole is asked again for each block that it rejects, and a rationing one rejects many.
    s.set_bool(pack::use_parole_mode, !network.ration);
    // Sequential picking, which libtorrent turns to when it sees ten seeds, would make all leechers ask for
    // the same pieces.
    s.set_bool(pack::auto_sequential, false);
}

void set_sending(pack& s, const NetworkProfile& network) {
    // What a peer is told waits behind what it is being sent. With half a second's worth a host learned late
    // of each new piece, and an origin took pieces for sent that were not, and went on to the next ones.
    s.set_int(pack::send_buffer_watermark, kMiB / 2);
    s.set_int(pack::send_buffer_low_watermark, kMiB / 8);
    s.set_int(pack::send_buffer_watermark_factor, 5);
    s.set_int(pack::send_not_sent_low_watermark, network.send_not_sent_low_watermark);
    // The fan-out plugin goes on from here.
    s.set_int(pack::unchoke_slots_limit, static_cast<int>(network.fewest_slots));
    s.set_int(pack::unchoke_interval, network.unchoke_interval);
    s.set_int(pack::optimistic_unchoke_interval, network.optimistic_unchoke_interval);
    s.set_int(pack::seeding_piece_quota, network.seeding_piece_quota);
}

void set_connecting(pack& s, const NetworkProfile& network, bool origin) {
    s.set_int(pack::torrent_connect_boost, network.torrent_connect_boost);
    s.set_int(pack::connection_speed, network.connection_speed);
    s.set_bool(pack::smooth_connects, network.smooth_connects);
    s.set_int(pack::connections_limit, torrent_limit(network, network.session_connections));
    s.set_int(pack::peer_connect_timeout, network.peer_connect_timeout);
    s.set_int(pack::min_reconnect_time, network.min_reconnect_time);
    s.set_int(pack::max_failcount, network.max_failcount);
    s.set_int(pack::handshake_timeout, network.handshake_timeout);
    s.set_bool(pack::seeding_outgoing_connections, origin || network.finished_hosts_dial);
    s.set_int(pack::peer_turnover, network.peer_turnover);
    // To libtorrent none means one. See policy::TurnoverPause for the first time.
    if (network.peer_turnover == 0) s.set_int(pack::peer_turnover_interval, std::numeric_limits<int>::max());
}

void set_announcing(pack& s, const NetworkProfile& network) {
    s.set_int(pack::min_announce_interval, network.min_announce_interval);
    s.set_int(pack::tracker_backoff, network.tracker_backoff);
    s.set_int(pack::tracker_completion_timeout, network.tracker_completion_timeout);
    s.set_int(pack::tracker_receive_timeout, network.tracker_receive_timeout);
    s.set_int(pack::stop_tracker_timeout, network.stop_tracker_timeout);
    // A tracker's name may get a new address, and libtorrent would keep the old one for 20 minutes.
    s.set_int(pack::resolver_cache_timeout, 5);
    s.set_bool(pack::announce_to_all_tiers, network.announce_to_all_trackers);
    s.set_bool(pack::announce_to_all_trackers, network.announce_to_all_trackers);
    // Tiers are meant as they are written: libtorrent would move a UDP tracker before the others of its host.
    s.set_bool(pack::prefer_udp_trackers, false);
}

void set_discovery(pack& s, const SessionProfile& profile, const NetworkProfile& network) {
    s.set_int(pack::num_want, network.num_want);
    s.set_bool(pack::enable_dht, profile.dht);
    s.set_bool(pack::enable_lsd, false);  // see LocalDiscovery
    s.set_int(pack::dht_announce_interval, network.dht_announce_interval);
    // libtorrent pings every peer of every reply, and gets a reply from each of about eight nodes.
    if (!network.public_dht) s.set_int(pack::dht_max_peers_reply, network.num_want);
    // In a small DHT, the queries for all torrents of a host go to the same few nodes.
    if (!network.public_dht) {
        s.set_int(pack::dht_block_ratelimit, 100'000);
        s.set_int(pack::dht_upload_rate_limit, 10'000'000);
    }
    // Never the public routers, which is libtorrent's default. DhtRejoin adds the nodes of a private DHT as
    // ordinary ones. An IPv4 router would also be asked by the session's IPv6 node, and spread its ID as a
    // second one for this address. A search then goes back and forth between such addresses.
    s.set_str(pack::dht_bootstrap_nodes, network.public_dht ? join(profile.dht_bootstrap) : "");
    s.set_bool(pack::dht_restrict_routing_ips, network.public_dht);
    s.set_bool(pack::dht_restrict_search_ips, network.public_dht);
    s.set_bool(pack::dht_ignore_dark_internet, network.public_dht);
    s.set_bool(pack::dht_prefer_verified_node_ids, network.public_dht);
    // Would keep out everybody whose address is not yet known from outside.
    s.set_bool(pack::dht_enforce_node_id, false);
}

/// What strangers can fill. As libtorrent has it by default, but docs/security.md names these.
void set_bounds(pack& s) {
    s.set_int(pack::max_peerlist_size, 3000);
    s.set_int(pack::dht_max_torrents, 2000);
    s.set_int(pack::dht_max_peers, 500);
    s.set_int(pack::dht_max_dht_items, 700);
}

/// A magnet link carries every manifest that a file does. See also limit_metadata().
void set_metadata_limits(pack& s) {
    s.set_int(pack::max_metadata_size, static_cast<int>(manifest::kMaxManifestBytes));
    s.set_int(pack::metadata_token_limit, manifest::kMaxManifestItems);
}

void set_idling(pack& s) {
    // A torrent ticks for as long as it may be wanted active, which only libtorrent's own queue asks. Its 60
    // s are what thousands that are added together would spend beside each other.
    s.set_int(pack::auto_manage_startup, 2);
}

/// Files of content that stay open between two reads or writes.
std::size_t kept_content_files(std::size_t open_files) {
    return std::clamp<std::size_t>(open_files / 16, 4, 500);
}

void set_disk(pack& s) {
    // Received and not yet written: the default of 1 MiB stops the sockets at every hiccup of the disk.
    s.set_int(pack::max_queued_disk_bytes, 8 * kMiB);
    s.set_int(pack::aio_threads, 4);
    const int cores = usable_cores();
    s.set_int(pack::hashing_threads, cores);
    // In blocks of 16 KiB: pieces of a check under way, no memory (client/session/disk). Each thread hashes
    // sixteen side by side, of 5 MiB here, and as many wait for it. In bytes it must fit 31 bits.
    s.set_int(pack::checking_mem_usage, std::min(cores, 12) * 2 * 16 * 320);
    s.set_int(pack::file_pool_size, static_cast<int>(kept_content_files(open_files_allowed())));
}

void set_alerts(pack& s) {
    using category = lt::alert_category_t;
    const category wanted = lt::alert_category::error | lt::alert_category::storage |
                            lt::alert_category::status | lt::alert_category::tracker |
                            lt::alert_category::dht;
    s.set_int(pack::alert_mask, static_cast<int>(static_cast<std::uint32_t>(wanted)));
    s.set_int(pack::alert_queue_size, 20'000);
}

pack make_settings(const SessionProfile& profile, const NetworkProfile& network) {
    pack s;
    set_identity(s);
    internals::disable_webtorrent(s);
    set_listening(s, profile, interface_addresses());
    set_transport(s, network);
    s.set_int(pack::peer_dscp, traffic_class(profile, network));
    set_encryption(s, profile.encryption);
    // Trackers are named by the user, so the filter is for peers alone.
    s.set_bool(pack::apply_ip_filter_to_trackers, false);
    set_rates(s, profile);
    set_requests(s, network);
    set_sending(s, network);
    set_connecting(s, network, profile.origin);
    set_announcing(s, network);
    set_discovery(s, profile, network);
    set_bounds(s);
    set_metadata_limits(s);
    set_idling(s);
    set_disk(s);
    set_alerts(s);
    return s;
}

}  // namespace

lt::session_params make_stripe_params(SessionProfile profile, int index, int count) {
    if (profile.listen.empty()) profile.listen = {{IpAddress::v4({}), 0}, {IpAddress::v6({}), 0}};
    for (Endpoint& endpoint : profile.listen)
        endpoint.port =
            profile.first_extra_port == 0 ? 0 : static_cast<std::uint16_t>(profile.first_extra_port + index);
    profile.dht = profile.lsd = false;
    profile.origin = true;  // a stripe that is complete must still connect to a new peer of its torrent
    NetworkProfile network = network_profile(profile.network);
    network.utp = network.map_ports = false;
    pack s = make_settings(profile, network);
    s.set_bool(pack::enable_incoming_utp, false);
    s.set_int(pack::tick_interval, kLimitedTickMs);
    s.set_int(pack::hashing_threads, 2);
    // These links are fast, so more may wait to be sent. Each wake-up then moves four times as much.
    s.set_int(pack::send_buffer_low_watermark, kMiB / 2);
    s.set_int(pack::send_not_sent_low_watermark, kMiB / 2);
    const std::size_t open_files = open_files_allowed() / 4 / static_cast<std::size_t>(count);
    s.set_int(pack::connections_limit, session_limit(network, network.session_connections, open_files));
    lt::session_params params = with_standard_plugins(std::move(s));
    params.extensions.push_back(std::make_shared<OwnAddress>());
    return params;
}

lt::session_params make_session_params(const SessionProfile& profile,
                                       const std::shared_ptr<std::atomic<bool>>& refused,
                                       const std::shared_ptr<const MemberKeys>& members) {
    const NetworkProfile& network = network_profile(profile.network);
    lt::session_params params = with_standard_plugins(make_settings(profile, network));
    params.extensions.push_back(std::make_shared<UdpReceiveBuffer>());
    params.extensions.push_back(std::make_shared<OwnAddress>());
    const bool finished_dial = params.settings.get_bool(pack::seeding_outgoing_connections);
    const auto may_dial = [members](const IpAddress& address) {
        return !members || members->admits(address);
    };
    if (!network.utp)
        params.extensions.push_back(
            std::make_shared<UtpRefusal>(finished_dial, network.incoming_percent, refused, may_dial));
    if (!network.public_dht) params.extensions.push_back(internals::private_dht_plugin());
    limit_metadata(params);
    if (members) require_membership(params, members);
    return params;
}

lt::add_torrent_params make_torrent_params(const TorrentSpec& spec, const SessionProfile& profile) {
    const NetworkProfile& network = network_profile(profile.network);
    lt::add_torrent_params params = torrent_params(spec);
    params.save_path = spec.folder.string();
    params.flags = lt::torrent_flags::update_subscribe | lt::torrent_flags::apply_ip_filter |
                   lt::torrent_flags::need_save_resume | lt::torrent_flags::duplicate_is_error;
    const bool complete = !params.have_pieces.empty() && params.have_pieces.all_set();
    params.max_connections = spec.peer_limit > 0 ? torrent_limit(network, spec.peer_limit)
                             : complete          ? network.origin_connections
                                                 : network.connections;
    params.download_limit = native_rate(spec.limit_down);
    params.upload_limit = native_rate(spec.limit_up);
    const bool gossips = network.public_dht || !tracker_is_enough(params);
    if (!profile.pex || !gossips) params.flags |= lt::torrent_flags::disable_pex;
    if (spec.paused) params.flags |= lt::torrent_flags::paused;
    if (spec.manifest.empty()) params.flags |= lt::torrent_flags::upload_mode;
    for (const std::string& url : spec.trackers) {
        params.trackers.push_back(url);
        params.tracker_tiers.resize(params.trackers.size(), 0);
    }
    return params;
}

int torrent_limit(const NetworkProfile& network, int connections) {
    return std::max(1, connections * 100 / network.incoming_percent);
}

int session_limit(const NetworkProfile& network, int connections, std::size_t open_files) {
    const auto wanted = static_cast<std::size_t>(connections);
    // The state, the control port, announces, and ten connections that libtorrent accepts beyond its limit.
    constexpr std::size_t kOwn = 64;
    constexpr std::size_t kFewest = 12;
    const std::size_t others = kOwn + kept_content_files(open_files);
    const std::size_t left = open_files > others + kFewest ? open_files - others : kFewest;
    return torrent_limit(network, static_cast<int>(std::min({wanted, open_files / 5 * 4, left})));
}

void reset_peer_classes(lt::session& session, const NetworkProfile& network) {
    // libtorrent puts private and loopback addresses into a class without limits; here everybody is "global".
    const std::uint32_t global = 1u << static_cast<std::uint32_t>(lt::session::global_peer_class_id);
    lt::ip_filter everybody;
    everybody.add_rule(lt::make_address("0.0.0.0"), lt::make_address("255.255.255.255"), global);
    everybody.add_rule(lt::make_address("::"), lt::make_address("ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff"),
                       global);
    session.set_peer_class_filter(everybody);
    // A host dials until it has max_connections, and takes more from whoever dials it. The largest factor of
    // a peer's classes counts, and a peer over TCP is in two.
    for (const lt::peer_class_t of :
         {lt::session_handle::global_peer_class_id, lt::session_handle::tcp_peer_class_id}) {
        lt::peer_class_info info = session.get_peer_class(of);
        info.connection_limit_factor = 100 * 100 / network.incoming_percent;
        session.set_peer_class(of, info);
    }
}

int traffic_class(const SessionProfile& profile, const NetworkProfile& network) {
    return profile.yields ? kLowerEffort : network.traffic_class;
}

}  // namespace shoal::client
