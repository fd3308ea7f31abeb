#pragma once

#include <string>

#include "client/session/disk/storage.hpp"

/// Moves a file's data between its own path and the parts file (see Storage).
namespace shoal::client::disk {

/// Returns whether the parts file holds data of this file.
bool left_in_parts(const Storage& storage, lt::file_index_t file);
/// Both return false on failure. The data then stays where it was.
bool take_out_of_parts(Storage& storage, lt::file_index_t file, lt::storage_error& error);
bool put_into_parts(Storage& storage, lt::file_index_t file, lt::storage_error& error);

/// The temporary path of a file that is being taken out. After a restart, half a file under its own name
/// would be taken for the whole.
inline std::string growing_path(const Storage& storage) {
    return storage.parts_path() + ".out";
}

}  // namespace shoal::client::disk
