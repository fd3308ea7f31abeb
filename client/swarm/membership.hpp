#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/net/ip_network.hpp"

namespace shoal::client {

/// The credentials of a closed group of hosts, such as a fleet or the hosts of one push.
struct Membership {
    /// Random keys of at least 16 bytes. Two hosts are peers if they have one in common, so a key can be
    /// replaced one host at a time.
    std::vector<std::string> peer_keys;
    /// Peers at these addresses need no key. This is how a standard client is admitted.
    std::vector<IpNetwork> admitted;
    /// Returns the URL to announce to in place of a tracker's URL, which is where an announce key is added.
    /// It returns an empty string for a tracker that must not learn of the torrent. If it is not set, all
    /// URLs are used as they are.
    std::function<std::string(const std::string& url)> announce_url;
    /// A torrent announces to these in place of the trackers that must not learn of it, so that it is still
    /// found after a tracker has moved.
    std::vector<std::string> trackers{};
    /// Returns the authorities of a tracker's certificate as PEM, if they follow from the group's secrets,
    /// and otherwise an empty string.
    std::function<std::string(const std::string& url)> tracker_authorities = [](const std::string&) {
        return std::string();
    };
    /// All connections between members use TLS, with credentials that follow from `peer_keys`.
    bool tls = false;
    /// Changes whenever one of the other members changes.
    int version = 0;
};

/// Returns the current credentials. A session calls it from the thread of its owner.
using MembershipSource = std::function<Membership()>;

}  // namespace shoal::client
