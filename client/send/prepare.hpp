#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "client/send/local_copy.hpp"
#include "client/send/seed.hpp"
#include "client/send/source_record.hpp"
#include "sources/content_source.hpp"

namespace shoal::client {

struct PrepareOptions {
    manifest::CreateOptions create;  ///< its content is where the source is
    std::function<void(const std::string&)> warn;
    manifest::CreateProgressFunction progress;
    std::vector<std::filesystem::path> secrets{};  ///< files that must not be in the content
    /// The hash cache, which the caller saves. It needs padded groups of files, which change the info-hash.
    SourceRecord* record = nullptr;
    /// Takes a snapshot of the listed files. If it is null or returns null, they are served in place.
    std::function<std::shared_ptr<ContentSnapshot>(const manifest::Walk&)> snapshot{};
    std::function<std::uint64_t(std::uint64_t bytes)> piece_size{};  ///< overrides that of `create`
    /// Gets a draft (manifest/draft.hpp) before large content is hashed, if `record` lacks much of it.
    /// Hashing may then wait until the draft is served, or until its reader is told to finish.
    std::function<void(Seed, manifest::Manifest, const manifest::Walk&)> on_draft{};
    /// Gets the walk of a local source before any of it is hashed.
    std::function<void(const manifest::Walk&)> on_listed{};
    /// With a record and without a snapshot or secrets: a cached file costs only the walk's stat(2). It is
    /// not searched for keys again, and a write after the walk is left to the seed's watch.
    bool single_walk = false;
    /// With `single_walk`: the source is the content of this copy, which is downloaded meanwhile. May be
    /// null.
    std::shared_ptr<LocalCopy> copy{};
    /// An incomplete `copy` is not downloaded, and the manifest's hashes then match nothing.
    bool dry_run = false;
};

struct Prepared {
    Seed seed;
    manifest::Manifest manifest;
    manifest::Walk walk;                ///< of the source
    std::vector<std::string> warnings;  ///< about the manifest; those about the source go to `warn`
};

/// Lists a local source, refuses secrets, takes the snapshot, and hashes what is
/// not cached. Throws Error.
Prepared prepare_content(sources::ContentSource& source, PrepareOptions options);

/// The same from the snapshot on, for local files that were listed and checked before.
Prepared prepare_listed(manifest::Walk walk, const PrepareOptions& options);

/// The options for creating a manifest of a snapshot instead of its source.
manifest::CreateOptions options_for_snapshot(manifest::CreateOptions create, const ContentSnapshot& snapshot);

}  // namespace shoal::client
