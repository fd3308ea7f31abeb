#pragma once

#include <string>

#include "client/session/disk/storage.hpp"

namespace shoal::client::disk {

/// Reads a piece from the files. If it is damaged, this marks its files as changed in the recorded writes.
/// @param expected  its SHA-1, the first bytes of that, or a draft's placeholder
/// @return the path of the piece's first file, or nothing if the piece is intact or cannot be checked
std::string find_damage(Storage& storage, lt::piece_index_t piece, const std::string& expected);

}  // namespace shoal::client::disk
