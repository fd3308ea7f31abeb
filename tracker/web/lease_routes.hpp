#pragma once

#include <string_view>

#include "common/http/message.hpp"
#include "tracker/model/leases.hpp"

namespace shoal::tracker {

inline constexpr std::string_view kLeasesPath = "/api/v1/leases/";

/// Answers a request whose path starts with kLeasesPath. Like a host's report, it needs only to pass the
/// FleetGate.
void answer_lease(Leases& leases, const http::Request& request, http::Response& response);

}  // namespace shoal::tracker
