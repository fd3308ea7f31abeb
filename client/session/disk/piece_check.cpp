#include "client/session/disk/piece_check.hpp"

#include <algorithm>
#include <vector>

#include <libtorrent/hasher.hpp>

#include "client/swarm/written_files.hpp"
#include "manifest/draft.hpp"

namespace shoal::client::disk {

std::string find_damage(Storage& storage, lt::piece_index_t piece, const std::string& expected) {
    constexpr int kReadBytes = 256 << 10;
    const bool is_draft = expected == manifest::kPlaceholderHash;
    LateHashes* const late = storage.draft().hashes.get();
    if (is_draft && (late == nullptr || !late->is_resolved())) return {};

    const int size = storage.piece_size(piece);
    lt::hasher hasher;
    lt::storage_error error;
    std::vector<char> bytes;
    for (int start = 0; start < size; start += kReadBytes) {
        bytes.resize(static_cast<std::size_t>(std::min(kReadBytes, size - start)));
        if (storage.read(storage.offset_of(piece, start), bytes, Storage::Wait::kYes, error) !=
            Storage::Done::kYes)
            return {};
        hasher.update(bytes);
    }
    const std::string sha1 = hasher.final().to_string();
    if (is_draft ? late->accept(static_cast<std::size_t>(static_cast<int>(piece)), sha1)
                 : sha1.starts_with(expected))
        return {};

    std::string path;
    for (const lt::file_slice& slice : storage.files().map_block(piece, 0, size)) {
        if (storage.files().pad_file_at(slice.file_index)) continue;
        if (path.empty()) path = storage.path_of(slice.file_index);
        if (WrittenFiles* const written = storage.recorded_writes())
            written->mark_changed(storage.recorded_number(slice.file_index));
    }
    return path;
}

}  // namespace shoal::client::disk
