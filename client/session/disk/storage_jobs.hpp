#pragma once

#include <string>
#include <vector>

#include "client/session/disk/storage.hpp"

/// libtorrent's disk jobs that concern whole files. Each needs the storage to itself (see JobGate), and
/// reports a failure in `error`.
///
/// Below a directory `.shoal-...` nothing has its final name yet. There, a file that is no longer wanted goes
/// into the parts file, so that the owner can move the whole directory into place.
namespace shoal::client::disk {

/// Compares the files with the resume data. Empty files and links are left to the owner.
lt::status_t check_files(Storage& storage, const lt::add_torrent_params* resume,
                         const std::vector<std::string>& links, lt::storage_error& error);
lt::status_t move_files(Storage& storage, const std::string& folder, lt::move_flags_t flags,
                        lt::storage_error& error);
/// Moves the file if it exists. Fails if another file has the new name.
void rename_file(Storage& storage, lt::file_index_t file, const std::string& name, lt::storage_error& error);
void remove_files(Storage& storage, lt::remove_flags_t what, lt::storage_error& error);
/// On failure, sets `choices` to those that are in force.
void choose_files(Storage& storage, FileChoices& choices, lt::storage_error& error);

}  // namespace shoal::client::disk
