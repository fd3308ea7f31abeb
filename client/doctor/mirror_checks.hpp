#pragma once

#include <vector>

#include "client/doctor/check.hpp"
#include "client/remote/daemons.hpp"

namespace shoal::doctor {

/// Lets the mirror of this host's daemon try each of its upstreams, because the daemon may have other proxies
/// and certificate authorities than this command. Returns nothing if there is no such mirror.
std::vector<Check> check_mirror(const remote::RpcTargets& targets);

}  // namespace shoal::doctor
