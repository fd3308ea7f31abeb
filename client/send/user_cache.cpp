#include "client/send/user_cache.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>

#include "client/content/private_directory.hpp"
#include "common/base/digest.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

fs::path hashes_file(const fs::path& source, const char* suffix) {
    const fs::path file = user_cache_file("hashes", source);
    return file.empty() ? "" : file.string() + suffix;
}

}  // namespace

fs::path user_cache_file(const char* name, const fs::path& source) {
    const fs::path directory = user_cache_directory(name);
    if (directory.empty() || (directory / "").string().starts_with((source / "").string())) return {};
    return directory / sha256_hex(source.string());
}

fs::path user_cache_directory(const char* name) {
    const char* const cache = std::getenv("XDG_CACHE_HOME");
    const char* const home = std::getenv("HOME");
    const fs::path base = cache && *cache == '/' ? cache : fs::path(home ? home : "") / ".cache";
    std::error_code error;
    const fs::path directory = fs::weakly_canonical(base / "shoal", error) / name;
    if (error || base.is_relative()) return {};
    // Under sudo, HOME may be that of a user who could forge hashes and could not delete the new files.
    struct stat status {};
    for (fs::path path = directory; ::stat(path.c_str(), &status) != 0 && path.has_relative_path();)
        path = path.parent_path();
    if (status.st_uid != ::geteuid() && status.st_uid != 0) return {};
    return directory;
}

UserCache::UserCache(const fs::path& source, const char* suffix)
    : source_(source), file_(hashes_file(source, suffix)), record_(file_) {}

void UserCache::save(std::uint64_t max_unsaved) const {
    if (file_.empty() || record_.bytes() <= max_unsaved) return;
    try {
        make_private_directory(file_.parent_path());
        record_.save(source_, max_unsaved);
        const auto oldest = fs::last_write_time(file_) - std::chrono::days(30);
        for (const fs::directory_entry& entry : fs::directory_iterator(file_.parent_path()))
            if (entry.last_write_time() < oldest) fs::remove(entry);
    } catch (const std::runtime_error&) {
        // The next run reads the source again.
    }
}

}  // namespace shoal::client
