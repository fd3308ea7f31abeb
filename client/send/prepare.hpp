#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "client/send/local_copy.hpp"
#include "client/send/seed.hpp"
#include "client/send/source_record.hpp"

namespace shoal::client {

struct PrepareOptions {
    manifest::CreateOptions create;  ///< its content is where the source is
    std::function<void(const std::string&)> warn;
    manifest::CreateProgressFunction progress;
    std::vector<std::filesystem::path> secrets{};  ///< files that must not be in the content
};

struct PushPreparation {
    SourceRecord& record;
    std::function<std::uint64_t(std::uint64_t bytes)> piece_size{};  ///< overrides that of `create`
    /// Gets a draft (manifest/draft.hpp) before large content is hashed, if `record` lacks much of it.
    /// Hashing may then wait until the draft is served, or until its reader is told to finish.
    std::function<void(Seed, manifest::Manifest, const manifest::Walk&)> on_draft{};
    /// Gets the walk of a local source before any of it is hashed.
    std::function<void(const manifest::Walk&)> on_listed{};
    /// The walk of a local source from an earlier call, which saves listing and checking it; may be null.
    const manifest::Walk* listed = nullptr;
    /// The source is the content of this copy, which is downloaded meanwhile; may be null.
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

// These functions throw Error. A SourceRecord is a cache of hashes, which the caller saves. The hashes of an
// interrupted call are stored beside it, and the next call continues from them.

std::uint64_t listed_bytes(const manifest::Walk& walk);

/// Lists the source, and refuses secrets and files that are open for writing. Small files that are as
/// `record` has them are only compared with the named secrets.
manifest::Walk list_checked(const PrepareOptions& options, const SourceRecord& record);

/// Lists, checks and hashes the source. Its manifest has no padding, so the cache serves only while no file
/// changes.
Prepared prepare_share(const PrepareOptions& options, SourceRecord& record);

/// Takes a snapshot of files that were listed and checked, and hashes those that are not cached.
/// @param take_snapshot  if it returns null, the files are served in place
Prepared prepare_release(
    manifest::Walk walk, const PrepareOptions& options, SourceRecord& record,
    const std::function<std::shared_ptr<ContentSnapshot>(const manifest::Walk&)>& take_snapshot);

/// Lists, checks and hashes the source, where a cached file costs only one stat(2). That file is not searched
/// for keys again, and a write after the walk is left to the seed's watch.
Prepared prepare_push(PrepareOptions options, const PushPreparation& push);

/// The options for creating a manifest of a snapshot instead of its source.
manifest::CreateOptions options_for_snapshot(manifest::CreateOptions create, const ContentSnapshot& snapshot);

}  // namespace shoal::client
