#pragma once

#include <string>
#include <string_view>

#include "common/net/ip_address.hpp"

namespace shoal::tracker {

/// One that was received, and what goes back.
struct Datagram {
    std::string_view bytes;
    Endpoint from;
    std::string answer;  ///< empty: nothing goes back
};

}  // namespace shoal::tracker
