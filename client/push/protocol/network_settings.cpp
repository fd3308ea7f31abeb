#include "client/push/protocol/network_settings.hpp"

#include <openssl/rand.h>

#include "common/base/error.hpp"

namespace shoal::client::push {

std::string random_key() {
    constexpr int kBytes = 32;
    std::string key(kBytes, '\0');
    if (RAND_bytes(reinterpret_cast<unsigned char*>(key.data()), kBytes) != 1)
        throw Error(ExitCode::kFailed, "the key of this push", "OpenSSL has no random numbers");
    return key;
}

SessionProfile closed_profile(const NetworkSettings& settings, const std::string& key) {
    SessionProfile profile;
    profile.network = settings.profile;
    profile.encryption = settings.encryption;
    profile.yields = settings.yields;
    profile.limit_up = settings.limit_up;
    profile.limit_down = settings.limit_down;
    profile.network_threads = settings.network_threads;
    profile.first_extra_port = settings.first_extra_port;
    profile.zone = settings.zone;
    profile.peers_from = settings.peers_from;
    if (settings.port != 0)
        profile.listen = {{IpAddress::v4({}), settings.port}, {IpAddress::v6({}), settings.port}};
    profile.dht = profile.lsd = profile.pex = profile.contacts_servers = false;
    Membership membership;
    membership.peer_keys = {key};
    membership.tls = settings.tls;
    profile.membership = [membership] { return membership; };
    return profile;
}

}  // namespace shoal::client::push
