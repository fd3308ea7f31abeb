#include "sources/hub_cache_source.hpp"

#include "manifest/path_rules.hpp"
#include "sources/remote_listing.hpp"

namespace shoal::sources {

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
    if (const std::string& revision = hub_.location().revision; revision != commit())
        walk.files.push_back(listed_file("refs/" + revision, commit().size(), commit()));
    return walk;
}

void HubCacheSource::read(const manifest::WalkedFile& file, std::uint64_t offset, std::uint64_t size,
                          const hashing::ByteSink& sink, const Stopped& stopped) const {
    if (file.path.starts_with("refs/")) return sink(file.version.substr(offset, size));
    if (!blobs_.contains(file.path)) throw Error(ExitCode::kMismatch, file.path, "is no longer listed");
    hub_.read(blobs_.at(file.path), offset, size, sink, stopped);
}

FileDigest HubCacheSource::digest(const manifest::WalkedFile& file) const {
    return file.path.starts_with("refs/") ? FileDigest() : hub_.digest(file);
}

}  // namespace shoal::sources
