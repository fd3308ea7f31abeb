#include "client/swarm/network_options.hpp"

namespace shoal::client {

NetworkOptions network_options(const SessionProfile& profile) {
    NetworkOptions options;
    options["profile"].emplace_back(network_profile(profile.network).name);
    for (const Endpoint& at : profile.listen) options["listen"].push_back(at.to_string());
    for (const IpNetwork& allowed : profile.peers_from) options["peers-from"].push_back(allowed.to_string());
    if (!profile.zone.empty()) options["zone"] = {profile.zone};
    if (profile.network_threads != 0) options["network-threads"] = {std::to_string(profile.network_threads)};
    if (profile.first_extra_port != 0) options["extra-ports"] = {std::to_string(profile.first_extra_port)};
    if (!profile.dht) options["no-dht"] = {"true"};
    if (!profile.lsd) options["no-lsd"] = {"true"};
    if (!profile.pex) options["no-pex"] = {"true"};
    if (!profile.dht_bootstrap.empty()) options["dht-bootstrap"] = profile.dht_bootstrap;
    if (profile.encryption != Encryption::kAllowed)
        options["encryption"] = {profile.encryption == Encryption::kOff ? "off" : "required"};
    return options;
}

}  // namespace shoal::client
