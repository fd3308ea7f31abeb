#pragma once

#include <cstdint>
#include <string>

namespace shoal::client {

/// The content that a host has exchanged with peers of other zones since its start.
struct ZoneTraffic {
    std::string zone;  ///< its own; empty if it has none
    std::uint64_t received = 0;
    std::uint64_t sent = 0;
};

}  // namespace shoal::client
