#include <fmt/format.h>

#include <libtorrent/torrent_info.hpp>
#include <utility>

#include "client/metainfo/magnet.hpp"
#include "client/session/torrent/torrent_params.hpp"
#include "common/base/digest.hpp"
#include "common/text/hex.hpp"
#include "hashing/chunks/chunk_index.hpp"
#include "manifest/edit.hpp"
#include "manifest/lint.hpp"
#include "manifest/manifest.hpp"
#include "tests/fuzz/bencode_change.hpp"
#include "tests/fuzz/reader.hpp"

/// Three read a manifest: `parse_manifest`, `parse_info` where it comes from a peer, and libtorrent, which
/// writes the files. They must see the same torrent.
namespace shoal::fuzz {
namespace {

std::string bytes_of(std::string_view key, std::string_view value) {
    return fmt::format("{}:{}{}:{}", key.size(), key, value.size(), value);
}

std::string sha256(std::string_view text) {
    std::string digest(32, '\0');
    read_hex(sha256_hex(text), {reinterpret_cast<std::uint8_t*>(digest.data()), digest.size()});
    return digest;
}

/// Of a file of two pieces.
const std::string& layer() {
    static const std::string one(64, 'l');
    return one;
}

std::vector<std::string> infos() {
    const std::string end =
        bytes_of("name", "set") + "12:piece lengthi16384e" + bytes_of("pieces", std::string(20, 'x'));
    const std::string tree =
        "9:file treed1:ad0:d6:lengthi5e" + bytes_of("pieces root", std::string(32, 'r')) + "eee";
    const std::string two_files =
        "9:file treed1:ad0:d6:lengthi5e" + bytes_of("pieces root", std::string(32, 'r')) +
        "ee1:bd1:cd0:d4:attr1:x6:lengthi32768e" + bytes_of("pieces root", sha256(layer())) + "eeee";
    const std::string v2 = "12:meta versioni2e" + bytes_of("name", "a") + "12:piece lengthi16384e";
    return {"d6:lengthi5e" + end + "7:privatei1e" + bytes_of("source", "s") + bytes_of("ssl-cert", "c") + "e",
            "d5:filesld6:lengthi5e4:pathl1:aeed4:attr1:p6:lengthi9e4:pathl4:.pad1:9eed6:lengthi0e4:pathl1:b1:"
            "ceed4:attr1:l6:lengthi0e4:pathl1:de12:symlink pathl1:aeed6:lengthi0e4:pathl1:_e10:path.utf-8l1:"
            "eeee" +
                bytes_of("name", "_") + bytes_of("name.utf-8", "set") + "12:piece lengthi16384e" +
                bytes_of("pieces", std::string(20, 'x')) + "e",
            "d" + tree + v2 + "e", "d" + two_files + v2 + "e",
            "d" + tree + "6:lengthi5e" + v2 + bytes_of("pieces", std::string(20, 'x')) + "e"};
}

std::vector<std::string> manifests() {
    std::vector<std::string> all;
    for (const std::string& info : infos()) {
        const bool layered = info.find(sha256(layer())) != std::string::npos;
        all.push_back("d" + bytes_of("announce", "http://t/announce") +
                      "13:announce-listll10:http://a/ael9:udp://b:1ee7:comment1:c13:creation datei5e4:info" +
                      info + "5:nodesll1:hi5eee12:piece layersd" +
                      (layered ? bytes_of(sha256(layer()), layer()) : "") + "e8:url-listl10:http://w/aee");
    }
    return all;
}

/// What matters to who downloads it: pieces, and which file lies where.
std::string facts(const manifest::Manifest& manifest) {
    std::string text =
        fmt::format("{} {}: {} of {}, private {}\n", manifest.info_hash_v1, manifest.info_hash_v2,
                    manifest.piece_count, manifest.piece_size, manifest.is_private);
    for (const manifest::FileEntry& file : manifest.files)
        if (!file.pad)
            text += fmt::format(
                "{} {}\n", manifest.single_file ? manifest.name : manifest.name + "/" + file.path, file.size);
    return text;
}

/// The same of what the session is told.
std::string facts(const lt::add_torrent_params& params) {
    const auto digits = [](const auto& hash) {
        return hash.is_all_zeros() ? "" : hex({hash.data(), static_cast<std::size_t>(hash.size())});
    };
    std::string text = fmt::format("{} {}: {} of {}, private {}\n", digits(params.info_hashes.v1),
                                   digits(params.info_hashes.v2), params.ti->num_pieces(),
                                   params.ti->piece_length(), params.ti->priv());
    const lt::file_storage& files = params.ti->files();
    for (const lt::file_index_t index : files.file_range()) {
        if (files.pad_file_at(index)) continue;
        const auto renamed = params.renamed_files.find(index);
        text += fmt::format("{} {}\n",
                            renamed == params.renamed_files.end() ? files.file_path(index) : renamed->second,
                            files.file_size(index));
    }
    return text;
}

/// Facts, or why there are none.
template <typename Read>
std::string told(const Read& read) {
    try {
        return facts(read());
    } catch (const Error& refusal) {
        return refusal.what();
    }
}

void require_same(const std::string& one, const std::string& other, const std::string& who) {
    require(one == other, who + " another torrent:\n" + one + "instead of\n" + other);
}

bool read_manifest(std::string_view bytes) {
    return takes([&] {
        const manifest::Manifest manifest = manifest::parse_manifest(bytes, "it");
        static_cast<void>(manifest::lint(manifest));
        static_cast<void>(manifest::read_hashes(bytes, "it"));
        static_cast<void>(chunks::read_chunk_index(manifest::chunk_index_of(bytes, "it")));
        const client::Magnet magnet = client::parse_magnet(manifest::magnet_link(manifest));
        require(magnet.info_hash() == manifest.info_hash(),
                "the magnet link of a manifest has another info-hash");
        manifest::EditOptions options;
        options.comment = "edited";
        const std::string edited = manifest::edit_manifest(bytes, "it", options);
        require(manifest::parse_manifest(edited, "it").info_hash() == manifest.info_hash(),
                "a comment changes the info-hash");

        client::TorrentSpec spec;
        spec.manifest = bytes;
        std::string info;
        require_same(told([&] {
                         lt::add_torrent_params params = client::torrent_params(spec);
                         const lt::span<const char> section = params.ti->info_section();
                         info.assign(section.data(), static_cast<std::size_t>(section.size()));
                         return params;
                     }),
                     facts(manifest), "libtorrent sees");
        require_same(told([&] { return manifest::parse_info(info, "it"); }), facts(manifest),
                     "a magnet link leads to");
    });
}

bool read_info(std::string_view bytes) {
    return takes([&] {
        const manifest::Manifest manifest = manifest::parse_info(bytes, "it");
        require_same(
            told([&] { return manifest::parse_manifest("d4:info" + std::string(bytes) + "e", "it"); }),
            facts(manifest), "in a manifest it is");
    });
}

}  // namespace

std::vector<Reader> manifest_readers() {
    return {{"manifest", read_manifest, manifests, change_bencode},
            {"info", read_info, infos, change_bencode}};
}

}  // namespace shoal::fuzz
