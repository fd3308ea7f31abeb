#pragma once

#include <libtorrent/disk_buffer_holder.hpp>
#include <libtorrent/disk_interface.hpp>
#include <libtorrent/file_storage.hpp>
#include <libtorrent/storage_defs.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <libtorrent/torrent_info.hpp>
#include <libtorrent/version.hpp>
#include <memory>

/// The differences between the disk interfaces of libtorrent 2.0 and 2.1.
namespace shoal::client::disk {

#if LIBTORRENT_VERSION_NUM >= 20100

namespace disk_status = lt::disk_status;

class BufferLender : public lt::buffer_allocator_interface {
  public:
    void free_multiple_buffers(lt::span<char*> buffers) override {
        for (char* const buffer : buffers) free_disk_buffer(buffer);
    }

  protected:
    ~BufferLender() = default;
    lt::disk_buffer_holder holder_of(char* data, int) { return {*this, data}; }
};

inline std::unique_ptr<lt::file_storage> renamed_files_of(const lt::storage_params& params) {
    const auto names = params.renamed_files.export_filenames(params.files);
    if (names.empty()) return nullptr;
    auto files = std::make_unique<lt::file_storage>(params.files);
    for (const auto& [file, name] : names) files->rename_file(file, name);
    return files;
}

inline bool has_renamed_files(const lt::torrent_handle& torrent, const lt::torrent_info& info) {
    return !torrent.get_renamed_files().export_filenames(info.layout()).empty();
}

#else

using disk_status = lt::status_t;

class BufferLender : public lt::buffer_allocator_interface {
  protected:
    ~BufferLender() = default;
    lt::disk_buffer_holder holder_of(char* data, int bytes) { return {*this, data, bytes}; }
};

/// Returns null if all files have the names of the manifest.
inline std::unique_ptr<lt::file_storage> renamed_files_of(const lt::storage_params& params) {
    return params.mapped_files ? std::make_unique<lt::file_storage>(*params.mapped_files) : nullptr;
}

inline bool has_renamed_files(const lt::torrent_handle&, const lt::torrent_info& info) {
    return &info.files() != &info.orig_files();
}

#endif

}  // namespace shoal::client::disk
