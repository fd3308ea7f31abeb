#pragma once

#include <string>

#include "common/fleet/fleet_file.hpp"

/// The TLS certificate of a fleet's trackers. Each secret yields an authority. The newest certifies the
/// tracker, and each is certified by the one before it, so a client needs only one secret in common with the
/// tracker. All results are PEM, and need a file with a secret.
namespace shoal::fleet {

std::string tracker_authorities(const FleetFile& file);
/// The private key, followed by the chain of certificates.
std::string tracker_identity(const FleetFile& file);

}  // namespace shoal::fleet
