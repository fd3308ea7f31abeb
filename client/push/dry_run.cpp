#include "client/push/dry_run.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>

#include "client/content/existing_content.hpp"
#include "client/content/free_space.hpp"
#include "client/content/mount_points.hpp"
#include "client/content/staging_folder.hpp"
#include "client/content/verified_note.hpp"
#include "common/text/units.hpp"

namespace shoal::client::push {
namespace {

void require_room(const manifest::Manifest& manifest, const std::filesystem::path& directory) {
    std::filesystem::path existing = directory;
    while (!is_there(existing) && existing.has_relative_path()) existing = existing.parent_path();
    if (::access((existing / ".").c_str(), W_OK) != 0) throw file_error(existing.string(), errno);
    const auto free = FreeSpace::of(existing);
    if (!free) return;
    const std::uint64_t needed =
        missing_space(manifest, StagingFolder(directory, manifest.info_hash()).content(manifest.name));
    if (const auto shortage = free->shortage(manifest.name, needed, 0,
                                             "free some space, or choose another directory with --to"))
        throw Error(*shortage);
}

}  // namespace

Done predict_outcome(const std::string& manifest_bytes, const std::filesystem::path& destination,
                     const manifest::CreateProgressFunction& progress) {
    const manifest::Manifest manifest = manifest::parse_manifest(manifest_bytes, destination.string());
    Done done{Outcome::kCreated, destination.string(), 0, {}};
    if (is_there(destination)) {
        const auto extra = manifest::extra_paths(manifest, destination);
        done.difference =
            is_noted_verified(manifest, destination)
                ? tree_difference(manifest, destination, manifest::Match::kTree)
                : difference(manifest_bytes, manifest, destination, manifest::Match::kTree, progress);
        if (!extra.empty())
            done.difference +=
                fmt::format("{}{} would be deleted, first {}", done.difference.empty() ? "" : "; ",
                            count_of(extra.size(), "extra path"), extra.front());
        done.outcome = done.difference.empty() ? Outcome::kUnchanged : Outcome::kReplaced;
        if (done.outcome == Outcome::kUnchanged) return done;
        require_no_mount(destination, true);
    }
    require_room(manifest, destination.parent_path());
    return done;
}

}  // namespace shoal::client::push
