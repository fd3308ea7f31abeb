#include "common/net/host_and_port.hpp"

#include "common/net/ip_address.hpp"

namespace shoal {

bool is_host_and_port(std::string_view text) {
    if (const auto endpoint = Endpoint::parse(text)) return endpoint->port != 0;
    const auto colon = text.rfind(':');
    if (colon == std::string_view::npos || colon == 0) return false;
    const auto port = parse_port(text.substr(colon + 1));
    return port && *port != 0 && text.substr(0, colon).find_first_of(":[]/ ") == std::string_view::npos;
}

}  // namespace shoal
