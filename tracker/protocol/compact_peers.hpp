#pragma once

#include <algorithm>
#include <cstring>
#include <string>
#include <vector>

#include "tracker/model/announce.hpp"

namespace shoal::tracker {

/// Appends the addresses and ports that the peers have in one family (BEP 23), as far as `max_bytes` allow.
template <auto Address, auto Port>
void append_compact_peers(std::string& out, const std::vector<PeerContact>& peers, std::size_t max_bytes) {
    constexpr std::size_t kAddress = sizeof(PeerContact{}.*Address);
    constexpr std::size_t kPeer = kAddress + sizeof(std::uint16_t);
    const std::size_t begin = out.size();
    std::size_t remaining = std::min(peers.size(), max_bytes / kPeer);
    out.resize(begin + remaining * kPeer);
    char* at = out.data() + begin;
    for (const PeerContact& peer : peers) {
        const std::uint16_t port = peer.*Port;
        if (port == 0) continue;
        if (remaining-- == 0) break;
        std::memcpy(at, (peer.*Address).data(), kAddress);
        at += kAddress;
        *at++ = static_cast<char>(port >> 8);
        *at++ = static_cast<char>(port & 0xff);
    }
    out.resize(static_cast<std::size_t>(at - out.data()));
}

}  // namespace shoal::tracker
