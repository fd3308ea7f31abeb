#include "client/channels/publish/release_layout.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "channel/release_manifest.hpp"
#include "common/text/hex.hpp"
#include "manifest/ceiling.hpp"
#include "manifest/edit.hpp"
#include "manifest/piece_size.hpp"
#include "sources/release_store.hpp"

namespace shoal::client {
namespace {

struct ReleaseLayout {
    std::uint64_t piece_size = 0;
    bool padded = false;

    bool operator==(const ReleaseLayout&) const = default;
};

ReleaseLayout layout_of_release(const manifest::Manifest& release) {
    return {release.piece_size, std::ranges::any_of(release.files, &manifest::FileEntry::pad)};
}

std::map<std::string_view, std::uint64_t> file_sizes(const manifest::Manifest& release) {
    std::map<std::string_view, std::uint64_t> sizes;
    for (const manifest::FileEntry& file : release.files)
        if (!file.pad) sizes[file.path] = file.size;
    return sizes;
}

manifest::CreatedManifest create_in_layout(const ReleaseLayout& layout, const PrepareOptions& options,
                                           const Seed& seed) {
    auto create = seed.snapshot ? options_for_snapshot(options.create, *seed.snapshot) : options.create;
    create.piece_size = layout.piece_size;
    const manifest::Walk walk = manifest::walk_content(create.content, manifest::walk_options(create));
    manifest::HashCache empty;
    return manifest::create_manifest(create, walk, options.progress, layout.padded ? &empty : nullptr);
}

/// Returns the manifest of `release` if it has the prepared content, and otherwise an empty string.
/// @param manifest  of `release`; empty: unknown
std::string manifest_if_same(const channel::Release& release, const std::string& manifest,
                             const PrepareOptions& options, const Prepared& prepared) {
    const Seed& seed = prepared.seed;
    if (static_cast<std::uint64_t>(release.size) != seed.facts.bytes) return {};
    const bool known = !manifest.empty() && channel::manifest_problem(release, manifest).empty();
    // The chunk index may differ, because its sizes depend on earlier releases.
    if (release.info_hash_v1 == from_hex<20>(seed.facts.info_hash)) return known ? manifest : std::string();
    if (!known) return {};
    const manifest::Manifest last = manifest::parse_manifest(manifest, "the release");
    const ReleaseLayout theirs = layout_of_release(last);
    const bool same_layout = theirs == layout_of_release(prepared.manifest);
    // Hosts must learn of another store, but need no release for another commit with the same files.
    const std::string& store = prepared.manifest.source;
    if (!store.empty() && !sources::is_same_store(store, last.source)) return {};
    if ((same_layout && store == last.source) || file_sizes(last) != file_sizes(prepared.manifest)) return {};
    manifest::EditOptions their_store;
    their_store.source = last.source;
    const std::string ours =
        manifest::edit_manifest(same_layout ? seed.manifest : create_in_layout(theirs, options, seed).bytes,
                                "the release", their_store);
    return manifest::parse_manifest(ours, "the release").info_hash_v1 == last.info_hash_v1 ? manifest : "";
}

void require_size_accepted(const Publisher& publisher, const manifest::CreateOptions& create,
                           const manifest::Walk& walk) {
    try {
        publisher.trackers().require_size_accepted(manifest::predict_size(create, walk).bytes);
    } catch (const Error&) {
        // Content that is published already is only seeded, which needs no token.
        std::int64_t bytes = 0;
        for (const manifest::WalkedFile& file : walk.files) bytes += static_cast<std::int64_t>(file.size);
        const auto current = publisher.current();
        if (!current || !current->said.release || current->said.release->release.size != bytes) throw;
    }
}

}  // namespace

std::uint32_t release_piece_size(const manifest::Walk& content, const std::string& last_manifest) {
    const std::uint64_t bytes = listed_bytes(content);
    if (last_manifest.empty()) return manifest::piece_size_for(bytes);
    try {
        manifest::CreateOptions last;
        last.piece_size = manifest::parse_manifest(last_manifest, "the release").piece_size;
        return manifest::next_piece_size(bytes, manifest::choose_piece_size(last));
    } catch (const Error&) {  // a bad manifest from a tracker must not prevent a release
        return manifest::piece_size_for(bytes);
    }
}

void choose_layout(const Publisher& publisher, const std::optional<CurrentHead>& current,
                   const std::string& last_manifest, const manifest::Walk& content,
                   manifest::CreateOptions& create) {
    const bool at_trackers = current && !current->manifest.empty();
    create.piece_size = release_piece_size(content, at_trackers ? current->manifest : last_manifest);
    if (last_manifest.empty()) require_size_accepted(publisher, create, content);
}

Seed seed_to_publish(const Publisher& publisher, const std::optional<CurrentHead>& current,
                     const PrepareOptions& options, Prepared prepared, bool offline_too) {
    for (const std::string& warning : prepared.warnings) options.warn(warning);
    std::string same;
    if (current && current->said.release && (offline_too || !current->manifest.empty()))
        same = manifest_if_same(current->said.release->release, current->manifest, options, prepared);
    if (same.empty() && !publisher.signs_heads()) {
        if (const auto kept = publisher.history().releases; !kept.empty()) {
            const channel::Package newest = publisher.trackers().package(kept.back());
            same = manifest_if_same(newest.release.release, newest.manifest, options, prepared);
        }
    }
    Seed seed = std::move(prepared.seed);
    if (same.empty()) return seed;
    seed.facts = facts_of(manifest::parse_manifest(same, seed.facts.name));
    seed.manifest = std::move(same);
    return seed;
}

}  // namespace shoal::client
