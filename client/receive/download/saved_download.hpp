#pragma once

#include <optional>

#include "client/content/resume_record.hpp"
#include "client/receive/destination.hpp"
#include "client/swarm/events.hpp"

namespace shoal::client {

/// Stores the resume record of a download without a daemon in its staging directory.
/// @param stopped  nothing is written to the files any more, so the next run need not hash them
void save_download(Destination& destination, const manifest::Manifest& manifest, const ResumeDataReady& data,
                   bool stopped);
/// Returns the resume record, unless the files or the selection have changed since it was saved.
std::optional<ResumeRecord> load_download(Destination& destination, const manifest::Manifest& manifest);

}  // namespace shoal::client
