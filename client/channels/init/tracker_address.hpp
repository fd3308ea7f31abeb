#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/net/ip_address.hpp"

namespace shoal::client {

/// Returns the announce URL of a tracker on this machine, at a private address if it has one. Throws Error
/// (kUsage).
std::string own_tracker_url();

/// Does not resolve names, except for "localhost".
bool is_loopback_tracker(const std::string& url);

/// Returns where a tracker must listen if the http:// URL names this machine. It blocks to resolve the name.
std::optional<Endpoint> local_tracker_endpoint(const std::string& url);

}  // namespace shoal::client
