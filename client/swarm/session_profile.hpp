#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/swarm/membership.hpp"
#include "client/swarm/network_profile.hpp"
#include "common/net/ip_address.hpp"
#include "common/net/ip_network.hpp"

namespace shoal::client {

/// Port that BitTorrent clients try first; taken ports make us take the next free one.
inline constexpr std::uint16_t kDefaultPort = 6881;

/// Bytes of a zone's name, which is in every handshake.
inline constexpr std::size_t kMaxZoneLength = 64;

/// Of the connections between peers (message stream encryption). It hides what is sent from who looks in
/// between, and does not tell who the peer is.
enum class Encryption { kRequired, kAllowed, kOff };

/// What the owner of a session may choose. Everything else follows from the network (network_profile.hpp) or
/// is tuned where the profile becomes libtorrent's settings (session_settings.cpp).
struct SessionProfile {
    Network network = Network::kFleet;
    /// Addresses and ports to listen on; port 0 is any free one. Empty: all addresses of the machine at
    /// kDefaultPort, or another free port where that is taken.
    std::vector<Endpoint> listen;
    /// A wildcard socket answers UDP from the address that the route gives, and a DHT client drops an answer
    /// from another address than it asked. With this, a wildcard stands for one socket at each address.
    bool socket_for_each_address = false;
    std::uint64_t limit_up = 0;    ///< bytes a second for everything; 0: no limit
    std::uint64_t limit_down = 0;  ///< bytes a second for everything; 0: no limit
    bool yields = false;           ///< leaves the link, the processor and the disk to other programs
    /// Sessions between which a large torrent is divided, each with a network thread. 0: see
    /// network_threads.hpp. With 1, everything runs in one session.
    int network_threads = 0;
    std::uint16_t first_extra_port = 0;  ///< those sessions listen on consecutive ports; 0: on any free ones
    bool dht = true;
    bool lsd = true;
    bool pex = true;
    bool contacts_servers = true;  ///< trackers or web seeds, for which it needs certificate authorities
    std::vector<std::string> dht_bootstrap;  ///< "HOST:PORT"; without one the DHT knows who the swarm knows
    std::vector<IpNetwork> peers_from;       ///< other peers are not talked to; empty: everybody
    /// If set, peers must prove their membership, and neither the DHT nor local discovery is used.
    MembershipSource membership;
    Encryption encryption = Encryption::kAllowed;
    /// PEM. With them every listening port takes only TLS connections of SSL torrents.
    std::string certificate;
    std::string private_key;
    /// At most kMaxZoneLength bytes. Empty: see find_zone().
    std::string zone;
    bool origin = false;  ///< starts with all the content and dials those that need it
    /// The content arrives through this host's link while it is sent, which delays the requests of peers.
    bool shares_link_with_source = false;
    /// Complete torrents with which nobody was connected for so long become dormant: they cost a fraction of
    /// the memory, are announced as before, and are back when a peer dials or somebody changes them. Zero:
    /// never. Never either where a stranger's manifest may name URLs of this network: libtorrent knows which
    /// of them to refuse, and who announces dormant torrents does not.
    std::chrono::milliseconds dormant_after{0};

    /// `dormant_after`, with that regarded.
    [[nodiscard]] std::chrono::milliseconds idle_patience() const {
        return network_profile(network).trusts_manifests ? dormant_after : std::chrono::milliseconds(0);
    }
};

}  // namespace shoal::client
