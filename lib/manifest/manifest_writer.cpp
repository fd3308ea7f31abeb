#include "manifest/manifest_writer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <map>
#include <span>
#include <string_view>
#include <utility>

#include "common/base/version.hpp"
#include "common/net/ip_address.hpp"
#include "common/text/bencode_writer.hpp"
#include "hashing/merkle.hpp"
#include "manifest/path_rules.hpp"
#include "manifest/private_paths.hpp"

namespace shoal::manifest {
namespace {

using hashing::Sha256Digest;

std::string_view as_text(const Sha256Digest& digest) {
    return {reinterpret_cast<const char*>(digest.data()), digest.size()};
}

/// The root of every file (all zeros for none), and the piece layers of those larger than a piece.
struct Trees {
    std::vector<Sha256Digest> roots;
    std::map<Sha256Digest, std::string> layers;  // two equal files share one
};

Trees make_trees(const CreatePlan& plan, const std::vector<Sha256Digest>& piece_roots) {
    const hashing::LaneKernel& kernel = hashing::portable_kernel(hashing::Algorithm::kSha256);
    const Sha256Digest filler = hashing::merkle_filler(kernel, plan.piece_size / hashing::kBlockBytes);
    Trees trees;
    trees.roots.resize(plan.files.size());
    std::size_t piece = 0;
    for (std::size_t i = 0; i < plan.files.size(); ++i) {
        const FileEntry& file = plan.files[i];
        if (file.pad || file.size == 0) continue;
        const auto pieces = static_cast<std::size_t>((file.size + plan.piece_size - 1) / plan.piece_size);
        const auto layer = std::span(piece_roots).subspan(piece, pieces);
        piece += pieces;
        if (pieces == 1) {
            trees.roots[i] = layer.front();
            continue;
        }
        std::vector<Sha256Digest> leaves(layer.begin(), layer.end());
        trees.roots[i] = hashing::merkle_root(kernel, leaves, std::bit_ceil(pieces), filler);
        trees.layers.try_emplace(trees.roots[i], reinterpret_cast<const char*>(layer.data()),
                                 layer.size_bytes());
    }
    return trees;
}

std::string attributes(const FileEntry& file) {
    std::string attr;
    if (file.pad) attr += 'p';
    if (file.executable) attr += 'x';
    if (!file.symlink.empty()) attr += 'l';
    return attr;
}

void write_path(BencodeWriter& out, std::string_view key, std::string_view path) {
    out.key(key);
    out.begin_list();
    for (const std::string_view element : split_path(path)) out.string(element);
    out.end();
}

void write_attributes(BencodeWriter& out, const FileEntry& file) {
    if (const std::string attr = attributes(file); !attr.empty()) out.entry("attr", attr);
}

void write_v1_files(BencodeWriter& out, const std::vector<FileEntry>& files) {
    out.key("files");
    out.begin_list();
    for (const FileEntry& file : files) {
        out.begin_dict();
        write_attributes(out, file);
        out.entry("length", static_cast<std::int64_t>(file.size));
        write_path(out, "path", file.path);
        if (!file.symlink.empty()) write_path(out, "symlink path", file.symlink);
        out.end();
    }
    out.end();
}

void write_tree_leaf(BencodeWriter& out, const FileEntry& file, const Sha256Digest& root) {
    out.begin_dict();
    out.key("");
    out.begin_dict();
    write_attributes(out, file);
    if (file.symlink.empty()) {
        out.entry("length", static_cast<std::int64_t>(file.size));
        if (file.size > 0) out.entry("pieces root", as_text(root));
    } else {
        write_path(out, "symlink path", file.symlink);
    }
    out.end();
    out.end();
}

/// Files arrive in tree order, so folders open and close as in a walk.
void write_file_tree(BencodeWriter& out, const std::vector<FileEntry>& files,
                     const std::vector<Sha256Digest>& roots) {
    out.key("file tree");
    out.begin_dict();
    std::vector<std::string_view> open;
    for (std::size_t i = 0; i < files.size(); ++i) {
        if (files[i].pad) continue;
        const std::vector<std::string_view> elements = split_path(files[i].path);
        const std::size_t folders = elements.size() - 1;
        std::size_t common = 0;
        while (common < open.size() && common < folders && open[common] == elements[common]) ++common;
        for (; open.size() > common; open.pop_back()) out.end();
        for (; open.size() < folders; open.push_back(elements[open.size()])) {
            out.key(elements[open.size()]);
            out.begin_dict();
        }
        out.key(elements.back());
        write_tree_leaf(out, files[i], roots[i]);
    }
    for (std::size_t i = 0; i < open.size(); ++i) out.end();
    out.end();
}

void write_strings(BencodeWriter& out, std::string_view key, const std::vector<std::string>& values) {
    if (!values.empty()) out.list_entry(key, values);
}

void write_tree_entries(BencodeWriter& out, const std::vector<TreeEntry>& entries) {
    if (entries.empty()) return;
    out.key(kTreeKey);
    out.begin_list();
    for (const TreeEntry& entry : entries) {
        out.begin_dict();
        if (!entry.link.empty()) out.entry("link", entry.link);
        out.entry("path", entry.path);
        out.end();
    }
    out.end();
}

void write_private_paths(BencodeWriter& out, const PrivatePaths& paths) {
    if (paths.empty()) return;
    out.key(kPrivateKey);
    out.begin_dict();
    for (const Readers readers : {Readers::kGroup, Readers::kOwner}) {
        std::vector<std::string> listed;
        for (const auto& [path, own] : paths)
            if (own == readers) listed.push_back(path);
        write_strings(out, readers_name(readers), listed);
    }
    out.end();
}

void write_info(BencodeWriter& out, const CreateOptions& options, const CreatePlan& plan,
                const hashing::PieceHashes& hashes, const Trees& trees) {
    const bool v1 = plan.format != Format::kV2;
    const bool v2 = plan.format != Format::kV1;
    out.begin_dict();
    if (v1 && plan.single_file) write_attributes(out, plan.files.front());
    write_strings(out, "collections", options.collections);
    if (v2) write_file_tree(out, plan.files, trees.roots);
    if (v1 && !plan.single_file) write_v1_files(out, plan.files);
    if (v1 && plan.single_file) out.entry("length", static_cast<std::int64_t>(plan.files.front().size));
    if (v2) out.entry("meta version", 2);
    out.entry("name", plan.name);
    out.entry("piece length", std::int64_t{plan.piece_size});
    if (v1) {
        out.entry("pieces", std::string_view(reinterpret_cast<const char*>(hashes.sha1.data()),
                                             hashes.sha1.size() * sizeof(hashing::Sha1Digest)));
    }
    if (options.is_private) out.entry("private", 1);
    write_private_paths(out, plan.private_paths);
    write_tree_entries(out, plan.tree_entries);
    write_strings(out, "similar", options.similar);
    if (!options.source.empty()) out.entry("source", options.source);
    if (!options.ssl_ca.empty()) out.entry("ssl-cert", options.ssl_ca);
    out.end();
}

void write_trackers(BencodeWriter& out, const std::vector<std::vector<std::string>>& tiers) {
    std::size_t count = 0;
    for (const auto& tier : tiers) count += tier.size();
    if (count == 0) return;
    out.entry("announce", tiers.front().front());
    if (count == 1) return;
    out.key("announce-list");
    out.begin_list();
    for (const auto& tier : tiers) out.list(tier);
    out.end();
}

void write_nodes(BencodeWriter& out, const std::vector<std::string>& nodes) {
    if (nodes.empty()) return;
    out.key("nodes");
    out.begin_list();
    for (const std::string& node : nodes) {
        const auto parts = split_node(node);
        if (!parts) continue;
        out.begin_list();
        out.string(parts->first);
        out.integer(parts->second);
        out.end();
    }
    out.end();
}

}  // namespace

std::optional<std::pair<std::string, std::uint16_t>> split_node(std::string_view node) {
    const auto colon = node.rfind(':');
    if (colon == std::string_view::npos || colon == 0) return std::nullopt;
    const auto port = parse_port(node.substr(colon + 1));
    if (!port || *port == 0) return std::nullopt;
    std::string_view host = node.substr(0, colon);
    if (host.starts_with('[') && host.ends_with(']')) {
        host = host.substr(1, host.size() - 2);
        if (host.empty()) return std::nullopt;
    } else if (host.contains(':')) {
        return std::nullopt;
    }
    return std::pair{std::string(host), *port};
}

std::string write_manifest(const CreateOptions& options, const CreatePlan& plan,
                           const hashing::PieceHashes& hashes, std::string_view chunk_index) {
    const Trees trees = plan.format == Format::kV1 ? Trees{} : make_trees(plan, hashes.sha256);
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    write_trackers(out, options.trackers);
    if (!chunk_index.empty()) out.entry(kChunkIndexKey, chunk_index);
    if (!options.comment.empty()) out.entry("comment", options.comment);
    out.entry("created by", fmt::format("shoal {}", version()));
    if (options.date) out.entry("creation date", *options.date);
    out.key("info");
    write_info(out, options, plan, hashes, trees);
    write_nodes(out, options.dht_nodes);
    if (plan.format != Format::kV1) {
        out.key("piece layers");
        out.begin_dict();
        for (const auto& [root, layer] : trees.layers) out.entry(as_text(root), layer);
        out.end();
    }
    write_strings(out, "url-list", options.web_seeds);
    out.end();
    return bytes;
}

}  // namespace shoal::manifest
