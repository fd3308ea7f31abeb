#include "client/push/agent/dry_run.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "client/content/existing_content.hpp"
#include "client/content/free_space.hpp"
#include "client/receive/replacement/abandoned_staging.hpp"
#include "client/receive/staging/staging_folder.hpp"

namespace shoal::client::push {
namespace {

void require_room(const Replacement& replacement) {
    const manifest::Manifest& manifest = replacement.manifest();
    const std::filesystem::path& directory = replacement.place().directory;
    std::filesystem::path existing = directory;
    while (!is_there(existing) && existing.has_relative_path()) existing = existing.parent_path();
    if (::access((existing / ".").c_str(), W_OK) != 0) throw file_error(existing.string(), errno);
    const auto free = FreeSpace::of(existing);
    if (!free) return;
    std::uint64_t needed = replacement.missing_space(
        manifest, StagingFolder(directory, manifest.info_hash()).content(manifest.name));
    needed -= std::min(needed, abandoned_staging_bytes(directory, manifest));
    if (const auto shortage = free->shortage(manifest.name, needed, 0,
                                             "free some space, or choose another directory with --to"))
        throw Error(*shortage);
}

}  // namespace

Done predict_outcome(Replacement& replacement) {
    Done done;
    if (is_there(replacement.path())) {
        done.outcome = replacement.is_up_to_date() ? Outcome::kUnchanged : Outcome::kReplaced;
        done.changes = replacement.predict();
        if (done.outcome == Outcome::kUnchanged) return done;
        done.difference = replacement.describe_difference();
        replacement.require_replaceable(true);
    }
    require_room(replacement);
    return done;
}

}  // namespace shoal::client::push
