#pragma once

#include <string>
#include <vector>

#include "client/daemon/api/audit_control.hpp"
#include "client/remote/daemons.hpp"

namespace shoal::remote {

using AuditReplies = std::vector<Reply<std::vector<daemon::AuditResult>>>;

/// Has all daemons read the torrents at the same time, and waits for their results. "all" includes mirrored
/// blobs.
/// @param at_once  limits the requests, not the audits
AuditReplies audit(const std::vector<RpcAddress>& daemons, const std::vector<std::string>& torrents,
                   std::size_t at_once = kAtOnce);

}  // namespace shoal::remote
