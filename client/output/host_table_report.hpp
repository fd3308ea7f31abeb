#pragma once

#include <nlohmann/json.hpp>

namespace shoal::client {

/// Prints a tracker's answer to GET /api/v1/hosts. Throws Error (kFailed) if a host has failed or is silent.
void report_host_table(const nlohmann::json& answer, bool json);

}  // namespace shoal::client
