#include "client/session/fanout/fleet_peer.hpp"

#include <libtorrent/bdecode.hpp>
#include <string>

#include "client/session/fanout/own_zone.hpp"
#include "client/session/wire/client_id.hpp"
#include "client/session/wire/connection.hpp"
#include "client/session/wire/wire.hpp"

namespace shoal::client {
namespace lt = libtorrent;
namespace {

PeerHandshake read_handshake(const lt::bdecode_node& message) {
    PeerHandshake handshake;
    if (const auto ours = message.dict_find_dict(std::string(wire::kHandshakeKey))) {
        handshake.is_shoal = true;
        const auto skips = ours.dict_find_string_value(std::string(wire::kSkipsKey));
        handshake.skips = {skips.data(), skips.size()};
        if (const auto id = ours.dict_find_int(std::string(wire::kRationKey)))
            handshake.origin = static_cast<policy::OriginId>(id.int_value());
    }
    const auto zone = message.dict_find_string_value(std::string(wire::kZoneMessage));
    if (zone.size() <= kMaxZoneLength) handshake.zone = {zone.data(), zone.size()};
    handshake.zone_host =
        static_cast<policy::HostId>(message.dict_find_int_value(std::string(wire::kZoneHostKey)));
    handshake.origins_id = message_id(message, wire::kOriginsMessage);
    handshake.slots_id = message_id(message, wire::kSlotsMessage);
    handshake.zone_id = message_id(message, wire::kZoneMessage);
    handshake.dont_have_id = message_id(message, "lt_donthave");
    return handshake;
}

}  // namespace

PeerRole::PeerRole(FleetPeer& peer, TorrentPolicy& torrent)
    : peer_(peer), connection_(peer.connection), torrent_(torrent) {}

FleetPeer::~FleetPeer() {
    try {
        if (const auto torrent = torrent_.lock(); torrent && zone) zone->leave();
    } catch (...) {  // the zone has forgotten this peer before anything can throw
    }
}

FleetPeer* FleetPeer::of(const lt::peer_connection_handle& connection) {
    if (connection.native_handle() == nullptr) return nullptr;
    // The handle finds plugins only by name, and only as constants.
    const auto* const peer = static_cast<const FleetPeer*>(connection.find_plugin(kType));
    return peer == nullptr || peer->torrent_.expired() ? nullptr : const_cast<FleetPeer*>(peer);
}

bool FleetPeer::has_roles() {
    return any_role([](auto&) { return true; });
}

bool FleetPeer::on_handshake(lt::span<const char>) {
    // The extended handshake of a shoal host may be that of a standard client.
    if (is_client(connection, "SH"))
        standard = nullptr;
    else if (const auto torrent = torrent_.lock(); torrent && zone)
        zone->end_handshake_without_zone();
    return true;
}

bool FleetPeer::on_extension_handshake(const lt::bdecode_node& message) {
    const PeerHandshake handshake = read_handshake(message);
    if (std::exchange(has_handshake_, true)) {
        // BEP 10 allows further handshakes. They may add the message for slots, and change no role.
        if (const auto torrent = torrent_.lock(); torrent && slot) slot->on_peer_handshake(handshake);
        return true;
    }
    any_role([&](auto& role) {
        if constexpr (requires { role->on_peer_handshake(handshake); })
            if (!role->on_peer_handshake(handshake)) role = nullptr;
        return false;
    });
    return has_roles();
}

bool FleetPeer::can_disconnect(const lt::error_code& why) {
    return !any_role([&](auto& role) { return !role->can_disconnect(why); });
}

}  // namespace shoal::client
