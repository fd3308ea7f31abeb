#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/base/error.hpp"
#include "manifest/create.hpp"

/// A manifest for each file and each folder that a folder holds, in one run.
namespace shoal::each {

struct EachOptions {
    manifest::CreateOptions
        create;  ///< `content` is the folder that holds them; `name` and `only` are not used
    std::filesystem::path manifests;  ///< the folder for NAME.torrent; made where there is none
    bool force = false;  ///< hash all again, and replace manifests that no run like this one wrote
    /// Sees the files of each blob before they are hashed, also of an unchanged one, and throws Error to
    /// refuse it. May be null.
    std::function<void(const std::string& name, const manifest::Walk&)> inspect = nullptr;
};

enum class Outcome {
    kCreated,
    kReplaced,   ///< the content or the options are others than at the last run
    kUnchanged,  ///< the manifest that is there says what a new one would
    kGone,       ///< there is a manifest, but no content any more; it stays
    kFailed
};

struct BlobResult {
    std::string name;
    Outcome outcome = Outcome::kFailed;
    std::string manifest;    ///< path; empty with kFailed
    std::uint64_t size = 0;  ///< bytes of content
    std::string info_hash_v1;
    std::string info_hash_v2;
    std::vector<std::string> warnings;  ///< told at the end too, see EachReports
    std::optional<Error> error;         ///< with kFailed
};

struct EachProgress {
    std::uint64_t blobs_done = 0;
    std::uint64_t blobs_total = 0;
    manifest::CreateProgress bytes;  ///< of content that has to be hashed
};

/// Both are called on the calling thread.
struct EachReports {
    std::function<void(const BlobResult&)> result;      ///< once its manifest is there
    std::function<bool(const EachProgress&)> progress;  ///< ten times a second; false ends the run
    /// About the folder; then those of the blobs, each once for all that it is about.
    std::function<void(const std::string&)> warning;
};

/// Hashes what is new or changed since the last run with the same options and folders; what one blob fails
/// with is its result, and the others go on. A run that was killed is gone on with by the next one. Throws
/// Error: kUsage for options that no manifest can have, kFileSystem where one of the two folders cannot be
/// used, kInterrupted where `progress` said so: what was done until then is in its place.
void create_each(EachOptions options, const EachReports& reports);

}  // namespace shoal::each
