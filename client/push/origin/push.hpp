#pragma once

#include "client/output/report.hpp"
#include "client/push/origin/logins.hpp"
#include "client/push/origin/push_report.hpp"
#include "client/push/source/push_options.hpp"

namespace shoal::client::push {

/// Starts an agent on each host that has none, serves the source until every host is done or has failed, and
/// ends the agents' work. Throws StaleHashes, or Error if a host failed: with the hosts' code if they all
/// have the same one, otherwise kFailed.
/// @param is_last  no source follows, so the agents exit
/// @return the result of each host
std::vector<HostStatus> run_push(const PushOptions& options, PushReport::Style style, Job& job,
                                 Logins& logins, bool is_last);

}  // namespace shoal::client::push
