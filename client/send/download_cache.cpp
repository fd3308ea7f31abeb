#include "client/send/download_cache.hpp"

#include <sys/stat.h>

#include <algorithm>

#include "client/content/free_space.hpp"
#include "client/send/user_cache.hpp"
#include "common/base/digest.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kDownloadPrefix = "shoal-download-";
constexpr std::size_t kDownloadDigits = 32;

struct CachedCopy {
    fs::path directory;
    std::int64_t last_use = 0;
    std::uint64_t bytes = 0;
};

std::uint64_t allocated_below(const fs::path& directory) {
    std::uint64_t bytes = 0;
    std::error_code error;
    for (fs::recursive_directory_iterator entry(directory, error), end; !error && entry != end;
         entry.increment(error))
        if (struct stat status{}; ::lstat(entry->path().c_str(), &status) == 0 && status.st_nlink > 0)
            bytes += static_cast<std::uint64_t>(status.st_blocks) * S_BLKSIZE / status.st_nlink;
    return bytes;
}

/// The cache may be a directory that also holds other files, and the copies of other users.
std::vector<CachedCopy> copies_beside(const fs::path& own) {
    struct stat ours {};
    if (::stat(own.c_str(), &ours) != 0) throw file_error(own.string(), errno);
    std::vector<CachedCopy> copies;
    for (const fs::directory_entry& entry : fs::directory_iterator(own.parent_path())) {
        const fs::path& path = entry.path();
        const std::string name = path.filename();
        struct stat status {};
        if (path != own && name.starts_with(kDownloadPrefix) &&
            sources::is_lower_hex(name.substr(kDownloadPrefix.size()), kDownloadDigits) &&
            ::lstat(path.c_str(), &status) == 0 && S_ISDIR(status.st_mode) && status.st_uid == ours.st_uid &&
            ::stat((path / "lock").c_str(), &status) == 0)
            copies.push_back({path, nanoseconds_of(status.st_mtim), allocated_below(path)});
    }
    return copies;
}

}  // namespace

fs::path DownloadCache::entry(const std::string& key) const {
    const fs::path root =
        directory.empty() ? user_cache_directory("downloads") : fs::weakly_canonical(fs::absolute(directory));
    if (root.empty())
        throw Error(ExitCode::kFileSystem, "~/.cache", "is unknown or belongs to another user",
                    "choose a directory for downloads with --cache-dir");
    return root / (std::string(kDownloadPrefix) + sha256_hex(key).substr(0, kDownloadDigits));
}

void DownloadCache::make_room(const LocalCopy& copy) const {
    std::vector<CachedCopy> others = copies_beside(copy.directory());
    std::ranges::sort(others, {}, &CachedCopy::last_use);
    std::uint64_t used = copy.total_bytes();
    for (const CachedCopy& other : others) used += other.bytes;
    for (const CachedCopy& other : others) {
        const auto free = FreeSpace::of(copy.directory());
        if (used <= limit && (!free || free->bytes() >= copy.missing_bytes())) return;
        if (LocalCopy::try_remove(other.directory)) used -= other.bytes;
    }
}

}  // namespace shoal::client
