#pragma once

#include <functional>
#include <vector>

#include "client/receive/destination.hpp"

namespace shoal::client {

/// For a record that the daemon has stored: completes a delivery that a crash interrupted, and stages content
/// that has disappeared.
/// @param save  stores the record, before the evidence for its change is deleted
/// @return whether the stored list of pieces is no longer valid
bool recover_delivery(Destination& destination, const manifest::Manifest& manifest,
                      const std::function<void()>& save);

/// Compares the files at the final path with the stored pieces, and distrusts what those do not explain.
/// @param have       is cleared if it is older than the last delivery
/// @param was_done   the wanted files have been complete before
/// @param is_shared  returns whether another torrent owns the path too
/// @return whether all wanted files are at the final path and need no check
bool reconcile_pieces(Destination& destination, const manifest::Manifest& manifest, manifest::Match match,
                      std::vector<bool>& have, bool was_done, const std::function<bool()>& is_shared);

}  // namespace shoal::client
