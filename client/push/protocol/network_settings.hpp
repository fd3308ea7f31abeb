#pragma once

#include "client/push/protocol/message_fields.hpp"
#include "client/swarm/session_profile.hpp"

namespace shoal::client::push {

/// The part of a SessionProfile that all machines of a push share.
struct NetworkSettings {
    Network profile = Network::kFleet;
    Encryption encryption = Encryption::kAllowed;
    std::uint64_t limit_up = 0;
    std::uint64_t limit_down = 0;
    int network_threads = 0;
    std::uint16_t port = 0;  ///< of the hosts; 0: kDefaultPort or a free one
    std::uint16_t first_extra_port = 0;
    std::vector<IpNetwork> peers_from;
    bool tls = true;
    std::string zone{};  ///< in the options: the origin's; in a Setup: this host's; empty: see find_zone()
    bool yields = false;
};

/// 32 random bytes. Throws Error.
std::string random_key();

/// A session that finds no peers by itself, and admits only those that have `key`.
SessionProfile closed_profile(const NetworkSettings& settings, const std::string& key);

template <typename Field>
void for_each_field(NetworkSettings& m, const Field& field) {
    field("profile", m.profile);
    field("encryption", m.encryption);
    field("limit_up", m.limit_up);
    field("limit_down", m.limit_down);
    field("network_threads", m.network_threads);
    field("port", m.port);
    field("first_extra_port", m.first_extra_port);
    field("peers_from", m.peers_from);
    field("tls", m.tls);
    field("yields", m.yields);
    field("zone", Binary{m.zone});
}

}  // namespace shoal::client::push
