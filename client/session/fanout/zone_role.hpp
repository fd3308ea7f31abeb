#pragma once

#include <cstdint>

#include "client/policy/types.hpp"

namespace shoal::client {

/// What ZonePeer tells EqualSlots about a connection.
struct ZoneRole {
    bool hidden = false;       ///< this host only imports from the peer, and so needs no slot there
    bool imports = false;      ///< the same in the other direction
    bool shows_all = false;    ///< a hidden peer has not yet withdrawn the pieces that libtorrent knows
    bool leads = false;        ///< the peer is this host's leader
    policy::ZoneId zone = 0;   ///< of a remote peer
    std::uint32_t pieces = 0;  ///< that a remote peer has, of which libtorrent may know only some
};

}  // namespace shoal::client
