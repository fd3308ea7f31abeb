#pragma once

#include "client/output/report.hpp"
#include "client/push/push_options.hpp"
#include "client/push/push_report.hpp"

namespace shoal::client::push {

/// Starts an agent on each host, serves the source until every host is done or has failed, and ends the
/// agents. Throws Error if a host failed: with the hosts' code if they all have the same one, otherwise
/// kFailed.
void run_push(const PushOptions& options, PushReport::Style style, Job& job);

}  // namespace shoal::client::push
