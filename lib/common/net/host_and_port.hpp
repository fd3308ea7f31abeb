#pragma once

#include <string_view>

namespace shoal {

/// Whether `text` is HOST:PORT, with an address or a host name, and a port other than 0.
bool is_host_and_port(std::string_view text);

}  // namespace shoal
