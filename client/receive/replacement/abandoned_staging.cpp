#include "client/receive/replacement/abandoned_staging.hpp"

#include <unistd.h>

#include <utility>
#include <vector>

#include "client/content/existing_content.hpp"
#include "client/content/private_directory.hpp"
#include "client/receive/staging/staging_folder.hpp"
#include "client/receive/update/directories.hpp"
#include "common/base/error.hpp"
#include "manifest/path_rules.hpp"

namespace shoal::client {
namespace {

std::vector<manifest::Manifest> other_staged_versions(const std::filesystem::path& directory,
                                                      const manifest::Manifest& current) {
    std::vector<manifest::Manifest> versions;
    for (const std::string& name : names_in(directory)) {
        if (!manifest::is_working_directory(name)) continue;
        const std::string hash = name.substr(name.find('-') + 1);
        const StagingFolder staging(directory, hash);
        if (current.info_hash().starts_with(hash) || ::access(staging.folder().c_str(), W_OK) != 0 ||
            is_untrusted(staging.folder()))
            continue;
        try {
            manifest::Manifest other = manifest::parse_manifest(staging.load_manifest().value_or(""), name);
            if (other.name == current.name && other.trackers.empty() && other.web_seeds.empty() &&
                other.info_hash().starts_with(hash))
                versions.push_back(std::move(other));
        } catch (const Error&) {
            continue;  // without a readable manifest, it is not known to belong to a push
        }
    }
    return versions;
}

}  // namespace

void remove_abandoned_staging(const std::filesystem::path& directory, const manifest::Manifest& current,
                              std::string_view current_bytes) {
    for (const manifest::Manifest& other : other_staged_versions(directory, current)) {
        StagingFolder staging(directory, other.info_hash());
        if (!staging.try_lock()) continue;
        // After a delivery it may hold an old version that was to be kept.
        const bool unfinished = staging.finish_delivery(other.name) == StagingFolder::Delivery::kNone;
        StagingFolder own(directory, current.info_hash(), StagingFolder::Access::kPrivate);
        if (unfinished && !current_bytes.empty() && other.total_size == current.total_size &&
            !is_there(own.folder()) && own.try_lock()) {
            own.open();
            own.save_manifest(current_bytes);
            // Renaming a single file would change its ctime, which the resume record has.
            std::error_code nothing_to_move;
            rename(directory / staging.content_folder(), directory / own.content_folder(), nothing_to_move);
            if (const auto record = staging.load_resume()) own.save_resume(*record);
        }
        staging.remove();
    }
}

std::uint64_t abandoned_staging_bytes(const std::filesystem::path& directory,
                                      const manifest::Manifest& current) {
    std::uint64_t bytes = 0;
    for (const manifest::Manifest& other : other_staged_versions(directory, current))
        bytes += other.total_size -
                 missing_space(other, StagingFolder(directory, other.info_hash()).content(other.name));
    return bytes;
}

}  // namespace shoal::client
