#pragma once

#include <string>

#include "client/content/background_check.hpp"
#include "client/receive/destination.hpp"

namespace shoal::client {

/// Returns the work that finds which pieces a destination has at its final path. With a selection of files,
/// it also reads those that are staged, and the session's file with the parts of unwanted ones.
BackgroundCheck::Work check_destination(const Destination& destination, std::string manifest_bytes,
                                        manifest::Manifest manifest);

}  // namespace shoal::client
