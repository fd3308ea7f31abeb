#include "client/push/dry_run.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "client/content/existing_content.hpp"
#include "client/content/free_space.hpp"
#include "client/content/staging_folder.hpp"
#include "client/content/verified_note.hpp"
#include "client/receive/abandoned_staging.hpp"

namespace shoal::client::push {
namespace {

void require_room(const manifest::Manifest& manifest, const std::filesystem::path& directory) {
    std::filesystem::path existing = directory;
    while (!is_there(existing) && existing.has_relative_path()) existing = existing.parent_path();
    if (::access((existing / ".").c_str(), W_OK) != 0) throw file_error(existing.string(), errno);
    const auto free = FreeSpace::of(existing);
    if (!free) return;
    std::uint64_t needed =
        missing_space(manifest, StagingFolder(directory, manifest.info_hash()).content(manifest.name));
    needed -= std::min(needed, abandoned_staging_bytes(directory, manifest));
    if (const auto shortage = free->shortage(manifest.name, needed, 0,
                                             "free some space, or choose another directory with --to"))
        throw Error(*shortage);
}

}  // namespace

Done predict_outcome(const std::string& manifest_bytes, Replacement& replacement,
                     const manifest::CreateProgressFunction& progress) {
    const manifest::Manifest& manifest = replacement.manifest();
    const std::filesystem::path& destination = replacement.destination();
    Done done;
    if (is_there(destination)) {
        done.difference = replacement.inspect([&] {
            return is_noted_verified(manifest, destination)
                       ? ""
                       : difference(manifest_bytes, manifest, destination, manifest::Match::kBytes, progress);
        });
        done.outcome = done.difference.empty() ? Outcome::kUnchanged : Outcome::kReplaced;
        done.changes = replacement.predict(done.outcome == Outcome::kUnchanged);
        if (done.outcome == Outcome::kUnchanged) return done;
        replacement.require_replaceable();
    }
    require_room(manifest, destination.parent_path());
    return done;
}

}  // namespace shoal::client::push
