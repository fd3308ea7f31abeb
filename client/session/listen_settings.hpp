#pragma once

#include <libtorrent/settings_pack.hpp>
#include <set>
#include <vector>

#include "client/swarm/events.hpp"
#include "client/swarm/session_profile.hpp"
#include "common/net/interface_addresses.hpp"

/// The sockets on which a session listens, which also carry its announces and its DHT.
///
/// In the profiles for one's own hosts, a wildcard address is one socket that is bound to no device. So the
/// kernel's routes decide where each packet goes, and links may come and go. The `internet` profile keeps
/// libtorrent's socket for each interface, which port mapping and the public DHT need (BEP 45).
namespace shoal::client {

void set_listening(libtorrent::settings_pack& settings, const SessionProfile& profile,
                   const std::vector<InterfaceAddress>& addresses);

/// Turns the wildcard sockets of a session into a Listening event for each address at which they are reached.
class ListenReports {
  public:
    /// Returns the events for a socket that was opened.
    std::vector<Listening> opened(const Endpoint& socket, const std::vector<InterfaceAddress>& addresses);
    /// Returns the events for addresses that are new.
    std::vector<Listening> changed(const std::vector<InterfaceAddress>& addresses);

  private:
    std::set<Endpoint> wildcards_;
    std::set<Endpoint> reported_;
};

}  // namespace shoal::client
