#pragma once

#include <string>

#include "client/session/disk/libtorrent_versions.hpp"

namespace shoal::client::disk {

/// The result refers to the arguments.
inline lt::storage_params storage_params_of(
    const lt::file_storage& files, const std::string& folder,
    const lt::aux::vector<lt::download_priority_t, lt::file_index_t>& choices) {
#if LIBTORRENT_VERSION_NUM >= 20100
    static const lt::renamed_files none;
    return {files, none, folder, "", lt::storage_mode_sparse, choices, lt::sha1_hash(), true, false};
#else
    return {files, nullptr, folder, lt::storage_mode_sparse, choices, lt::sha1_hash()};
#endif
}

}  // namespace shoal::client::disk
