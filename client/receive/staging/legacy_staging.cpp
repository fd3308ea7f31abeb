#include "client/receive/staging/legacy_staging.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <system_error>
#include <utility>

#include "client/receive/staging/link_check.hpp"
#include "client/receive/staging/staging_folder.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

/// Unfinished files are sparse, so their lengths say nothing about the progress.
std::int64_t blocks_of_files_below(const fs::path& folder) {
    std::int64_t blocks = 0;
    std::error_code error;
    for (fs::recursive_directory_iterator entry(folder, error), end; !error && entry != end;
         entry.increment(error)) {
        struct stat info {};
        if (::lstat(entry->path().c_str(), &info) == 0 && S_ISREG(info.st_mode)) blocks += info.st_blocks;
    }
    if (error) throw file_error(folder.string(), error.value());
    return blocks;
}

}  // namespace

LegacyStaging::LegacyStaging(fs::path target, std::string_view info_hash)
    : target_(std::move(target)),
      info_hash_(info_hash),
      folder_(target_ / fmt::format(".shoal-{}", info_hash)) {}

bool LegacyStaging::exists() const {
    std::error_code ignored;
    return fs::is_directory(fs::symlink_status(folder_, ignored));
}

void LegacyStaging::adopt(const std::function<void()>& forget_pieces) const {
    if (::rmdir(folder_.c_str()) == 0) return;  // nothing had arrived
    StagingFolder staging(target_, info_hash_);
    const fs::path content = target_ / staging.content_folder();
    for (const fs::path& path : {staging.folder(), content})
        if (fs::is_symlink(path)) throw link_error(path);
    staging.open();
    // A release in between ignored the old directory and started the download again.
    if (!fs::is_empty(content)) {
        forget_pieces();
        // A deletion that is interrupted only makes the smaller one smaller, so the next start decides alike.
        if (blocks_of_files_below(content) > blocks_of_files_below(folder_))
            return delete_recursively(folder_);
        delete_recursively(content);
    }
    if (::rename(folder_.c_str(), content.c_str()) != 0) throw file_error(folder_.string(), errno);
    sync_folder(staging.folder());
    sync_folder(target_);
}

void LegacyStaging::discard(const std::string& name) const {
    // Entries are compared with the name, so that a name like ".." in a damaged record matches nothing.
    const std::string parts = fmt::format(".{}.parts", info_hash_);
    for (const std::string& file : list_directory(folder_))
        if (file == name || file == parts) delete_recursively(folder_ / file);
    ::rmdir(folder_.c_str());
}

}  // namespace shoal::client
