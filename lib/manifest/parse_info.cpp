#include "manifest/parse_info.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <limits>
#include <utility>

#include "common/base/digest.hpp"
#include "common/text/hex.hpp"
#include "common/text/printable.hpp"
#include "hashing/algorithm.hpp"
#include "manifest/decode.hpp"
#include "manifest/parse_files.hpp"
#include "manifest/path_rules.hpp"
#include "manifest/private_paths.hpp"

namespace shoal::manifest {
namespace {

/// Two values for one key: clients take different ones.
void check_keys_differ(const lt::bdecode_node& dict, std::string_view source_name) {
    std::vector<std::string_view> keys;
    for (int i = 0; i < dict.dict_size(); ++i) keys.push_back(view(dict.dict_at(i).first));
    std::sort(keys.begin(), keys.end());
    const auto twice = std::adjacent_find(keys.begin(), keys.end());
    if (twice != keys.end()) {
        throw bad_torrent(source_name, fmt::format("duplicate key '{}'", printable(*twice)));
    }
}

std::uint32_t parse_piece_size(const StrictDict& info, bool v2, std::string_view source_name) {
    const std::int64_t size = info.integer("piece length").value_or(0);
    // libtorrent's own limit, which keeps block counts inside an int.
    if (size <= 0 || size > std::numeric_limits<std::int32_t>::max() / 2) {
        throw bad_torrent(source_name, "its piece length is missing or out of range");
    }
    const auto bytes = static_cast<std::uint32_t>(size);
    if (v2 && (bytes < hashing::kBlockBytes || !std::has_single_bit(bytes))) {
        throw bad_torrent(source_name, "its piece length is not a power of two (v2)");
    }
    return bytes;
}

/// Bytes of all files, padding included.
std::uint64_t checked_total(const std::vector<FileEntry>& files, std::string_view source_name) {
    std::uint64_t total = 0;
    for (const FileEntry& file : files) {
        total += file.size;  // each is below 2^48, so one addition cannot wrap
        if (total > kMaxTorrentBytes) throw bad_torrent(source_name, "its content is larger than 256 TiB");
    }
    return total;
}

/// The v1 and the v2 list of a hybrid must describe the same bytes (BEP 52): every file begins a piece, and
/// one padding file fills each gap. After the last file it may be missing.
void check_hybrid(const std::vector<FileEntry>& v1, const std::vector<FileEntry>& v2,
                  std::uint32_t piece_size, std::string_view source_name) {
    const auto inconsistent = [&] { return bad_torrent(source_name, "its v1 and v2 file lists differ"); };
    auto other = v2.begin();
    std::uint64_t offset = 0;
    std::uint64_t next_piece = 0;  // where v2 has the next file
    std::uint64_t end = 0;         // of the last file's content
    std::size_t gaps = 0;
    std::size_t padding = 0;
    for (const FileEntry& file : v1) {
        if (file.pad) {
            ++padding;
        } else {
            if (other == v2.end() || other->path != file.path || other->size != file.size ||
                other->symlink != file.symlink) {
                throw inconsistent();
            }
            if (file.size > 0) {
                if (offset % piece_size != 0) {
                    throw bad_torrent(source_name, fmt::format("'{}' does not start at a piece boundary",
                                                               printable(file.path)));
                }
                end = next_piece + file.size;
                next_piece = (end + piece_size - 1) / piece_size * piece_size;
                if (end != next_piece) ++gaps;
            }
            ++other;
        }
        offset += file.size;
    }
    if (other != v2.end()) throw inconsistent();
    const bool all_filled = padding == gaps && offset == next_piece;
    const bool last_open = padding + 1 == gaps && offset == end;
    if (!all_filled && !last_open)
        throw bad_torrent(source_name, "the padding in its v1 file list does not match the v2 layout");
}

/// v2 alone: each file has pieces of its own.
std::uint64_t aligned_pieces(const std::vector<FileEntry>& files, std::uint32_t piece_size) {
    std::uint64_t pieces = 0;
    for (const FileEntry& file : files) pieces += (file.size + piece_size - 1) / piece_size;
    return pieces;
}

std::string parse_name(const StrictDict& info, std::string_view source_name) {
    auto name = info.string("name.utf-8");
    if (!name) name = info.string("name");
    if (!name) throw bad_torrent(source_name, "it has no name");
    check_element(*name, source_name);
    return std::string(*name);
}

void parse_bep38(const StrictDict& info, Manifest& manifest) {
    if (const auto similar = info.list("similar")) {
        for (int i = 0; i < similar.list_size(); ++i) {
            const std::string_view hash = view(similar.list_string_value_at(i));
            if (hash.size() == 20) manifest.similar.push_back(hex(hash));
        }
    }
    if (const auto collections = info.list("collections")) {
        for (int i = 0; i < collections.list_size(); ++i) {
            manifest.collections.emplace_back(view(collections.list_string_value_at(i)));
        }
    }
}

/// The paths are only compared with those of the tree, so they need not be safe.
PrivatePaths parse_private_paths(const lt::bdecode_node& node, std::string_view source_name) {
    PrivatePaths paths;
    for (const Readers readers : {Readers::kOwner, Readers::kGroup}) {
        const lt::bdecode_node list = StrictDict(node, source_name).list(readers_name(readers));
        for (int i = 0; list && i < list.list_size(); ++i) {
            const lt::bdecode_node path = list.list_at(i);
            if (path.type() != lt::bdecode_node::string_t)
                throw bad_torrent(source_name, "a private path is not a string");
            paths.emplace(text_of(path), readers);
        }
    }
    return paths;
}

}  // namespace

ParsedInfo parse_info_node(const lt::bdecode_node& node, std::string_view source_name, EmptyContent empty) {
    check_keys_differ(node, source_name);
    const StrictDict info(node, source_name);
    const std::int64_t version = info.integer("meta version").value_or(1);
    if (version != 1 && version != 2) {
        throw bad_torrent(source_name, fmt::format("meta version {} is unknown", version));
    }
    const bool v2 = version == 2;
    // libtorrent refuses it, and others would see another torrent than we do.
    if (!v2 && node.dict_find("file tree"))
        throw bad_torrent(source_name, "it has a v2 file tree, but its meta version is not 2");
    const lt::bdecode_node file_list = info.list("files");
    const bool has_length = info.integer("length").has_value();
    const bool v1 = !v2 || file_list || has_length;
    if (file_list && has_length) throw bad_torrent(source_name, "it has both a single file and a file list");

    ParsedInfo out;
    Manifest& manifest = out.manifest;
    manifest.name = parse_name(info, source_name);
    manifest.piece_size = parse_piece_size(info, v2, source_name);
    manifest.is_private = info.integer("private").value_or(0) != 0;
    manifest.source = info.string("source").value_or("");
    manifest.ssl_ca = info.string("ssl-cert").value_or("");
    parse_bep38(info, manifest);

    ParsedFiles files;
    if (v1) {
        files = file_list ? parse_v1_files(file_list, source_name)
                          : parse_v1_single(node, manifest.name, source_name);
        manifest.single_file = !file_list;
        check_paths_differ(files.files, source_name);
    }
    if (v2) {
        const lt::bdecode_node tree = info.dict("file tree");
        if (!tree) throw bad_torrent(source_name, "it has no file tree");
        ParsedFiles of_tree = parse_file_tree(tree, source_name);
        if (v1) {
            check_hybrid(files.files, of_tree.files, manifest.piece_size, source_name);
            if (manifest.single_file && tree.dict_size() != 1)
                throw bad_torrent(source_name, "it is a single file in v1 but a directory in v2");
            auto root = of_tree.roots.begin();
            for (const FileEntry& file : files.files) {
                files.roots.push_back(file.pad ? std::string_view() : *root++);
            }
        } else {
            files = std::move(of_tree);
            // One file directly below the root is that file alone, whatever the name says (BEP 52).
            // An empty folder beside it makes the root a folder, as libtorrent has it.
            manifest.single_file = tree.dict_size() == 1 && files.files.size() == 1 &&
                                   files.files[0].path.find('/') == std::string::npos;
            if (manifest.single_file) manifest.name = files.files[0].path;
            check_paths_differ(files.files, source_name);
        }
    }
    // libtorrent refuses these too where a version is named: two programs could read two different torrents.
    std::array<char, 200> soft_error{};
    if (node.dict_find("meta version") && node.has_soft_error(soft_error))
        throw bad_torrent(source_name, soft_error.data());
    const std::uint64_t total = checked_total(files.files, source_name);
    for (const FileEntry& file : files.files) {
        if (!file.pad) manifest.total_size += file.size;
    }
    if (manifest.total_size == 0 && empty == EmptyContent::kRefuse)
        throw bad_torrent(source_name, "it has no content");
    const std::uint64_t pieces = v1 ? (total + manifest.piece_size - 1) / manifest.piece_size
                                    : aligned_pieces(files.files, manifest.piece_size);
    if (v1) {
        out.pieces = info.string("pieces").value_or("");
        if (out.pieces.size() % 20 != 0) {
            throw bad_torrent(source_name,
                              fmt::format("its piece hashes have {} bytes, but {} pieces need {}",
                                          out.pieces.size(), pieces, pieces * 20));
        }
        if (out.pieces.size() / 20 != pieces) {
            throw bad_torrent(source_name, fmt::format("it has {} piece hashes for {} pieces",
                                                       out.pieces.size() / 20, pieces));
        }
        manifest.info_hash_v1 = sha1_hex(raw_bytes(node));
    } else if (const auto stray = node.dict_find_string("pieces")) {
        // libtorrent counts them though no v1 file list uses them.
        if (static_cast<std::uint64_t>(stray.string_length()) != pieces * 20)
            throw bad_torrent(source_name, "it has v1 piece hashes that do not match its files");
    }
    if (v2) manifest.info_hash_v2 = sha256_hex(raw_bytes(node));
    // A v2 file whose layer is missing needs no hashes for its pieces, and could be said to have billions.
    if (pieces > kMaxManifestBytes / sizeof(hashing::Sha1Digest))
        throw bad_torrent(source_name, "it has too many pieces");
    manifest.piece_count = static_cast<std::uint32_t>(pieces);
    if (const lt::bdecode_node entries = info.list(kTreeKey)) {
        if (manifest.single_file)
            throw bad_torrent(source_name, "a single file cannot have empty directories or symbolic links");
        manifest.tree_entries = parse_tree_entries(entries, files.files, source_name);
    }
    if (const lt::bdecode_node paths = info.dict(kPrivateKey))
        manifest.private_paths = parse_private_paths(paths, source_name);
    manifest.files = std::move(files.files);
    out.roots = std::move(files.roots);
    return out;
}

}  // namespace shoal::manifest
