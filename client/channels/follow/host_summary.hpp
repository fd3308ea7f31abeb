#pragma once

#include <string>

#include <nlohmann/json.hpp>

#include "client/daemon/api/engine.hpp"

namespace shoal::daemon {

/// Returns what a daemon reports about itself: MachineReport in docs/openapi.yaml.
nlohmann::json host_summary(const Engine& engine, const std::string& id, const std::string& name);

}  // namespace shoal::daemon
