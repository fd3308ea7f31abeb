#include "sources/hub_cache_source.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/digest.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/printable.hpp"
#include "manifest/path_rules.hpp"
#include "sources/remote_listing.hpp"

namespace shoal::sources {
namespace {

/// A JSON string in ASCII, as Python writes it.
std::string quoted_ascii(const std::string& text) {
    const std::string json = dump_json(nlohmann::json(text));
    std::string ascii;
    for (std::string_view rest = json; !rest.empty();) {
        const std::uint32_t code = take_code_point(rest);
        if (code < 0x80)
            ascii += static_cast<char>(code);
        else if (code < 0x10000)
            ascii += fmt::format("\\u{:04x}", code);
        else
            ascii +=
                fmt::format("\\u{:04x}\\u{:04x}", 0xD800 + ((code - 0x10000) >> 10), 0xDC00 + (code & 0x3FF));
    }
    return ascii;
}

/// It has the library's own order and indentation, so that a host whose library wrote it stays unchanged.
std::string tree_document(std::vector<HubFile> files) {
    std::ranges::sort(files, {}, &HubFile::path);
    std::vector<std::string> entries;
    for (const HubFile& file : files) {
        std::string fields =
            fmt::format("   \"size\": {},\n   \"blob_id\": {}", file.size, quoted_ascii(file.blob_id));
        if (!file.lfs_sha256.empty())
            fields += fmt::format(",\n   \"lfs_sha256\": {},\n   \"lfs_size\": {}",
                                  quoted_ascii(file.lfs_sha256), file.size);
        if (!file.xet_hash.empty()) fields += ",\n   \"xet_hash\": " + quoted_ascii(file.xet_hash);
        entries.push_back(fmt::format("  {}: {{\n{}\n  }}", quoted_ascii(file.path), fields));
    }
    return fmt::format("{{\n \"format_version\": 1,\n \"files\": {{\n{}\n }}\n}}", fmt::join(entries, ",\n"));
}

}  // namespace

std::string HubCacheSource::name() const {
    const HubLocation& location = hub_.location();
    return location.type + "--" + location.owner + "--" + location.repository;
}

manifest::Walk HubCacheSource::list(const manifest::WalkOptions& options, const Stopped& stopped) {
    const manifest::Walk listing = hub_.list(options, stopped);
    manifest::Walk walk{false, {}, {}, listing.warnings};
    blobs_.clear();
    for (const manifest::WalkedFile& file : listing.files) {
        const std::string blob = "blobs/" + file.version;
        const std::string link = "snapshots/" + commit() + "/" + hub_.full_path(file);
        blobs_.emplace(blob, file);
        walk.tree_entries.push_back({link, manifest::link_text(link, blob)});
    }
    for (const auto& [path, file] : blobs_) walk.files.push_back(listed_file(path, file.size, file.version));
    texts_.clear();
    const auto add_text = [&](const std::string& path, std::string text, std::string version) {
        walk.files.push_back(listed_file(path, text.size(), std::move(version)));
        texts_[path] = std::move(text);
    };
    const HubLocation& location = hub_.location();
    const bool pinned = location.revision == commit();
    if (!pinned) add_text("refs/" + location.revision, commit(), commit());
    // The library needs the tree to load a commit offline. It never asks the hub for it again, so the tree
    // must be complete, and it then refuses a snapshot that lacks files. A part of a branch loads only
    // without it.
    const std::vector<HubFile> all =
        pinned || location.path.empty() ? hub_.list_repository(stopped) : std::vector<HubFile>();
    if (pinned || all.size() == listing.files.size()) {
        const std::string tree = tree_document(all);
        add_text("trees/" + commit() + ".json", tree, sha256_hex(tree));
    }
    return walk;
}

void HubCacheSource::read(const manifest::WalkedFile& file, std::uint64_t offset, std::uint64_t size,
                          const hashing::ByteSink& sink, const Stopped& stopped) const {
    if (texts_.contains(file.path)) return sink(std::string_view(texts_.at(file.path)).substr(offset, size));
    if (!blobs_.contains(file.path)) throw Error(ExitCode::kMismatch, file.path, "is no longer listed");
    hub_.read(blobs_.at(file.path), offset, size, sink, stopped);
}

FileDigest HubCacheSource::digest(const manifest::WalkedFile& file) const {
    return texts_.contains(file.path) ? FileDigest() : hub_.digest(file);
}

bool HubCacheSource::accepts_ranges(const manifest::WalkedFile& file, const Stopped& stopped) const {
    return !blobs_.contains(file.path) || hub_.accepts_ranges(blobs_.at(file.path), stopped);
}

}  // namespace shoal::sources
