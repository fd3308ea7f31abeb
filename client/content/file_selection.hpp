#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "client/metainfo/magnet.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

inline constexpr std::int8_t kUnwanted = -2;  ///< see Swarm::choose_files

inline bool any_set(const std::vector<bool>& bits) {
    return std::ranges::contains(bits, true);
}
/// False for an empty vector.
inline bool all_set(const std::vector<bool>& bits) {
    return !bits.empty() && !std::ranges::contains(bits, false);
}

/// Calls `visit` with the number and the entry of each file. Padding has no number.
template <typename Visit>
void for_each_file(const manifest::Manifest& manifest, const Visit& visit) {
    std::uint32_t number = 0;
    for (const manifest::FileEntry& file : manifest.files)
        if (!file.pad) visit(number++, file);
}

/// Returns the manifest with only the files that `keep` accepts, and with its tree entries only if that is
/// all.
manifest::Manifest part_of(manifest::Manifest manifest,
                           const std::function<bool(std::uint32_t, const manifest::FileEntry&)>& keep);

/// The files of a manifest that a download takes.
struct FileSelection {
    std::vector<bool> wanted;          ///< one element a file of the manifest, padding is never wanted
    std::uint64_t bytes = 0;           ///< of the wanted files
    std::uint32_t pieces = 0;          ///< that hold bytes of wanted files
    std::size_t files = 0;             ///< wanted ones
    bool all = true;                   ///< everything but padding is wanted
    std::vector<std::int8_t> choices;  ///< as TorrentSpec::file_choices; empty where all are wanted
};

/// The files that at least one glob matches; without globs all. A glob without '/' is matched against each
/// element of the path, one with '/' against the whole path below the content's root or with the root's name
/// before it. Throws Error (kUsage) for a glob that matches nothing, and names what there is.
FileSelection select_files(const manifest::Manifest& manifest, const std::vector<std::string>& globs);

/// The files in these places of the manifest's list (BEP 53), in which padding counts too. Throws Error
/// (kBadTorrent) for a place that is not there, and names how many there are.
FileSelection select_places(const manifest::Manifest& manifest, const std::vector<Magnet::FileRange>& places);

/// One element a file, padding left out: is every piece there that holds bytes of it? A file without bytes is
/// whole.
std::vector<bool> whole_files(const manifest::Manifest& manifest, const std::vector<bool>& have);

/// Returns for each file, without padding, how many of its bytes are in these pieces.
std::vector<std::uint64_t> verified_bytes(const manifest::Manifest& manifest, const std::vector<bool>& have);

/// Returns for each piece whether it holds bytes of a file whose number is selected.
std::vector<bool> pieces_of(const manifest::Manifest& manifest,
                            const std::function<bool(std::uint32_t)>& selects);

/// Counts the pieces that hold bytes of the files that `choices` wants.
std::uint32_t count_pieces(const manifest::Manifest& manifest, const std::vector<std::int8_t>& choices);

}  // namespace shoal::client
