#include "manifest/manifest.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <iterator>
#include <libtorrent/bencode.hpp>
#include <libtorrent/entry.hpp>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "common/posix/file_io.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/printable.hpp"
#include "hashing/merkle.hpp"
#include "manifest/decode.hpp"
#include "manifest/parse_info.hpp"
#include "manifest/path_rules.hpp"

namespace shoal::manifest {
namespace {

std::vector<std::vector<std::string>> parse_trackers(const lt::bdecode_node& top) {
    std::vector<std::vector<std::string>> tiers;
    const lt::bdecode_node list = top.dict_find_list("announce-list");
    for (int i = 0; list && i < list.list_size(); ++i) {
        const lt::bdecode_node tier_node = list.list_at(i);
        if (tier_node.type() != lt::bdecode_node::list_t) continue;
        std::vector<std::string> tier;
        for (int j = 0; j < tier_node.list_size(); ++j) {
            const std::string_view url = view(tier_node.list_string_value_at(j));
            if (!url.empty()) tier.emplace_back(url);
        }
        if (!tier.empty()) tiers.push_back(std::move(tier));
    }
    // BEP 12: with a list, "announce" is only there for clients that know no list.
    if (tiers.empty()) {
        const std::string_view url = view(top.dict_find_string_value("announce"));
        if (!url.empty()) tiers.push_back({std::string(url)});
    }
    return tiers;
}

std::vector<std::string> parse_web_seeds(const lt::bdecode_node& top) {
    std::vector<std::string> seeds;
    const lt::bdecode_node node = top.dict_find("url-list");
    if (!node) return seeds;
    if (node.type() == lt::bdecode_node::string_t && node.string_length() > 0) {
        seeds.emplace_back(text_of(node));
    }
    for (int i = 0; node.type() == lt::bdecode_node::list_t && i < node.list_size(); ++i) {
        const std::string_view url = view(node.list_string_value_at(i));
        if (!url.empty()) seeds.emplace_back(url);
    }
    return seeds;
}

std::vector<std::string> parse_nodes(const lt::bdecode_node& top) {
    std::vector<std::string> nodes;
    const lt::bdecode_node list = top.dict_find_list("nodes");
    for (int i = 0; list && i < list.list_size(); ++i) {
        const lt::bdecode_node pair = list.list_at(i);
        if (pair.type() != lt::bdecode_node::list_t || pair.list_size() != 2) continue;
        const std::string_view host = view(pair.list_string_value_at(0));
        const std::int64_t port = pair.list_int_value_at(1);
        if (host.empty() || port < 1 || port > 65535) continue;
        nodes.push_back(host.contains(':') ? fmt::format("[{}]:{}", host, port)
                                           : fmt::format("{}:{}", host, port));
    }
    return nodes;
}

using Layers = std::unordered_map<std::string_view, std::string_view>;

Layers find_layers(const lt::bdecode_node& top, std::string_view source_name) {
    const lt::bdecode_node dict = StrictDict(top, source_name).dict("piece layers");
    Layers layers;
    for (int i = 0; dict && i < dict.dict_size(); ++i) {
        const auto [root, layer] = dict.dict_at(i);
        if (layer.type() != lt::bdecode_node::string_t)
            throw bad_torrent(source_name, "a piece layer is not a string");
        // libtorrent looks at the shape of every entry, also of those that no file needs.
        constexpr std::size_t kHashBytes = sizeof(hashing::Sha256Digest);
        if (root.size() != kHashBytes || text_of(layer).size() % kHashBytes != 0)
            throw bad_torrent(source_name, "a piece layer or its root has an invalid length");
        layers.emplace(view(root), text_of(layer));
    }
    return layers;
}

hashing::Sha256Digest to_digest(std::string_view bytes) {
    hashing::Sha256Digest digest;
    std::memcpy(digest.data(), bytes.data(), digest.size());
    return digest;
}

/// libtorrent takes no torrent that has one.
void refuse_foreign_layers(const Layers& layers, const ParsedInfo& parsed, std::string_view source_name) {
    const std::unordered_set<std::string_view> roots(parsed.roots.begin(), parsed.roots.end());
    for (const auto& [root, layer] : layers) {
        if (roots.count(root) == 0)
            throw bad_torrent(source_name, "a piece layer does not belong to any file");
    }
}

/// Checks every layer against its file's root.
/// @param hashes  receives the root of each piece; may be null
/// @return how many files that need a layer have none
std::size_t check_layers(const ParsedInfo& parsed, const lt::bdecode_node& top, std::string_view source_name,
                         ExpectedHashes* hashes) {
    const Manifest& manifest = parsed.manifest;
    const hashing::LaneKernel& kernel = hashing::portable_kernel(hashing::Algorithm::kSha256);
    const auto filler = hashing::merkle_filler(kernel, manifest.piece_size / hashing::kBlockBytes);
    const Layers layers = find_layers(top, source_name);
    std::size_t unlayered = 0;
    for (std::size_t i = 0; i < manifest.files.size(); ++i) {
        const FileEntry& file = manifest.files[i];
        if (file.pad || file.size == 0) continue;
        const hashing::Sha256Digest root = to_digest(parsed.roots[i]);
        if (file.size <= manifest.piece_size) {
            if (hashes != nullptr) hashes->v2.emplace_back(root);
            continue;
        }
        const auto pieces =
            static_cast<std::size_t>((file.size + manifest.piece_size - 1) / manifest.piece_size);
        const auto layer = layers.find(parsed.roots[i]);
        if (layer == layers.end()) {
            ++unlayered;
            if (hashes == nullptr) continue;
            hashes->unlayered.push_back({hashes->v2.size(), pieces, root});
            hashes->v2.resize(hashes->v2.size() + pieces);
            continue;
        }
        if (layer->second.size() != pieces * sizeof root) {
            throw bad_torrent(source_name,
                              fmt::format("the piece layer of '{}' has {} bytes instead of {}",
                                          printable(file.path), layer->second.size(), pieces * sizeof root));
        }
        std::vector<hashing::Sha256Digest> leaves;
        for (std::size_t at = 0; at < layer->second.size(); at += sizeof root) {
            leaves.push_back(to_digest(layer->second.substr(at, sizeof root)));
        }
        if (hashes != nullptr) hashes->v2.insert(hashes->v2.end(), leaves.begin(), leaves.end());
        if (hashing::merkle_root(kernel, leaves, std::bit_ceil(pieces), filler) != root) {
            throw bad_torrent(source_name, fmt::format("the piece layer of '{}' does not match its root",
                                                       printable(file.path)));
        }
    }
    refuse_foreign_layers(layers, parsed, source_name);
    return unlayered;
}

/// @param hashes  receives the hashes of all pieces; may be null
Manifest parse(std::string_view bytes, std::string_view source_name, ExpectedHashes* hashes,
               EmptyContent empty = EmptyContent::kRefuse) {
    const lt::bdecode_node top = decode(bytes, source_name);
    const lt::bdecode_node info = StrictDict(top, source_name).dict("info");
    if (!info) throw bad_torrent(source_name, "it has no info dictionary");
    ParsedInfo parsed = parse_info_node(info, source_name, empty);
    Manifest& manifest = parsed.manifest;
    if (!manifest.info_hash_v2.empty())
        manifest.files_without_layer = check_layers(parsed, top, source_name, hashes);
    if (hashes != nullptr && !parsed.pieces.empty()) {
        hashes->v1.resize(parsed.pieces.size() / sizeof(hashing::Sha1Digest));
        std::memcpy(hashes->v1.data(), parsed.pieces.data(), parsed.pieces.size());
    }
    manifest.blanks_after_end = bytes.size() - raw_bytes(top).size();
    manifest.trackers = parse_trackers(top);
    manifest.web_seeds = parse_web_seeds(top);
    manifest.dht_nodes = parse_nodes(top);
    manifest.comment = view(top.dict_find_string_value("comment"));
    manifest.created_by = view(top.dict_find_string_value("created by"));
    const std::int64_t date = top.dict_find_int_value("creation date", -1);
    if (date >= 0) manifest.created_at = date;
    return std::move(manifest);
}

}  // namespace

Manifest parse_manifest(std::string_view bytes, std::string_view source_name, EmptyContent empty) {
    return parse(bytes, source_name, nullptr, empty);
}

std::string remark_on(const Manifest& manifest) {
    if (manifest.blanks_after_end == 0) return {};
    return fmt::format("ignored {1} at the end of the torrent file of {0}", printable(manifest.name),
                       manifest.blanks_after_end == 1
                           ? "a line break or space"
                           : fmt::format("{} line breaks or spaces", manifest.blanks_after_end));
}

Manifest parse_info(std::string_view info_dictionary, std::string_view source_name) {
    const lt::bdecode_node node =
        decode(info_dictionary, source_name, kMaxDepth - 1);  // a manifest is around it
    if (raw_bytes(node).size() != info_dictionary.size())
        throw bad_torrent(source_name, "there is trailing data after its info dictionary");
    return parse_info_node(node, source_name).manifest;
}

ExpectedHashes read_hashes(std::string_view bytes, std::string_view source_name) {
    ExpectedHashes hashes;
    parse(bytes, source_name, &hashes);
    return hashes;
}

std::string_view v1_hashes_of(std::string_view bytes) {
    return view(decode(bytes, "the manifest").dict_find_dict("info").dict_find_string_value("pieces"));
}

std::string add_piece_layers(std::string_view bytes, const PieceLayers& layers,
                             std::string_view source_name) {
    const lt::bdecode_node node = decode(bytes, source_name);
    lt::entry root(node);
    lt::entry::dictionary_type& top = root.dict();
    top["info"] = as_it_stands(node.dict_find_dict("info"));
    for (const auto& [of_file, layer] : layers) top["piece layers"][of_file] = layer;
    std::string out;
    lt::bencode(std::back_inserter(out), root);
    parse_manifest(out, source_name);
    return out;
}

std::string chunk_index_of(std::string_view bytes, std::string_view source_name) {
    const lt::bdecode_node top = decode(bytes, source_name);
    return std::string(StrictDict(top, source_name).string(kChunkIndexKey).value_or(""));
}

std::string content_name_of(std::string_view bytes, std::string_view source_name) {
    const lt::bdecode_node top = decode(bytes, source_name);
    const lt::bdecode_node info = StrictDict(top, source_name).dict("info");
    return info ? std::string(StrictDict(info, source_name).string("name").value_or("")) : std::string();
}

Manifest load_manifest(const std::string& path, std::string* bytes) {
    std::string content = read_file(path, kMaxManifestBytes);
    Manifest manifest = parse_manifest(content, path == "-" ? "standard input" : path);
    if (bytes != nullptr) *bytes = std::move(content);
    return manifest;
}

std::string magnet_link(const Manifest& manifest, const std::vector<std::string>& peers) {
    std::string link = "magnet:?";
    if (!manifest.info_hash_v1.empty()) link += "xt=urn:btih:" + manifest.info_hash_v1;
    if (!manifest.info_hash_v2.empty()) {
        // 0x12: SHA-256, 0x20: 32 bytes (multihash, BEP 9)
        link += (link.ends_with('?') ? "xt=urn:btmh:1220" : "&xt=urn:btmh:1220") + manifest.info_hash_v2;
    }
    link += "&dn=" + percent_encoded(manifest.name);
    link += fmt::format("&xl={}", manifest.total_size);
    for (const auto& tier : manifest.trackers) {
        for (const std::string& url : tier) link += "&tr=" + percent_encoded(url);
    }
    for (const std::string& url : manifest.web_seeds) link += "&ws=" + percent_encoded(url);
    for (const std::string& node : manifest.dht_nodes) {
        // libtorrent does not decode this parameter, so the colon before the port must stay as it is.
        const std::size_t colon = node.rfind(':');
        link += "&dht=" + percent_encoded(node.substr(0, colon)) + node.substr(colon);
    }
    for (const std::string& peer : peers) link += "&x.pe=" + percent_encoded(peer);
    return link;
}

}  // namespace shoal::manifest
