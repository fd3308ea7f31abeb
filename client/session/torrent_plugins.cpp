#include "client/session/torrent_plugins.hpp"

#include <libtorrent/torrent_handle.hpp>
#include <libtorrent/torrent_info.hpp>

#include "client/session/discovery/tier_schedule.hpp"
#include "client/session/internals/dial_now.hpp"
#include "client/session/internals/tls_batches.hpp"
#include "client/session/interop/request_limits.hpp"
#include "client/session/interop/transmission_nudge.hpp"
#include "client/session/session_settings.hpp"
#include "client/session/transport/crossed_connections.hpp"
#include "client/session/transport/plain_handshake.hpp"
#include "client/session/transport/socket_tuning.hpp"

namespace shoal::client {
namespace lt = libtorrent;

void add_torrent_plugins(lt::session& session, const NetworkProfile& network, const SessionProfile& profile,
                         const PluginNews& news) {
    using Torrent = const lt::torrent_handle&;
    using Data = lt::client_data_t;
    session.add_extension([one = std::make_shared<DialNow>()](Torrent, Data) { return one; });
    session.add_extension([one = std::make_shared<SocketTuning>(traffic_class(profile, network))](
                              Torrent, Data) { return one; });
    session.add_extension([one = std::make_shared<internals::TlsBatches>()](Torrent, Data) { return one; });
    session.add_extension([](Torrent, Data) { return std::make_shared<TransmissionNudge>(); });
    session.add_extension([between_hosts = network.request_queue](Torrent, Data) {
        return std::make_shared<RequestLimits>(between_hosts);
    });
    session.add_extension([log = news.blocks, percent = network.incoming_percent](Torrent torrent, Data) {
        return std::make_shared<PlaceKeeper>(torrent, percent, log);
    });
    session.add_extension([log = news.damage, &context = session.get_context()](Torrent torrent, Data) {
        return std::make_shared<DamageWatch>(torrent, context, log);
    });
    session.add_extension(
        [board = news.items](Torrent torrent, Data) { return std::make_shared<ItemTalk>(torrent, board); });
    if (network.several_peers_an_address)
        session.add_extension([](Torrent, Data) { return std::make_shared<CrossedConnections>(); });
    if (network.announce_to_all_trackers) session.add_extension(std::make_shared<TierSchedule>());
    if (profile.encryption != Encryption::kAllowed) return;
    session.add_extension([always = network.plain_handshake](Torrent torrent, Data) {
        // It leads to v2 at once, where a link with a wrong v2 hash would find nobody.
        return std::make_shared<PlainHandshake>(always && torrent.torrent_file() != nullptr);
    });
}

}  // namespace shoal::client
