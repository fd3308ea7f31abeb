#pragma once

#include "client/remote/audit.hpp"

namespace shoal::client {

/// Prints the results. Throws Error unless everything is intact: kMismatch if something is damaged.
void report_audit(const remote::AuditReplies& replies, bool json);

}  // namespace shoal::client
