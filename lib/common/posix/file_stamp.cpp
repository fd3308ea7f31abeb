#include "common/posix/file_stamp.hpp"

#include <linux/magic.h>
#include <sys/vfs.h>

#include "common/posix/file_io.hpp"

namespace shoal {

FileStamp FileStamp::of(const struct stat& status) {
    return {static_cast<std::uint64_t>(status.st_size), status.st_ino, nanoseconds_of(status.st_mtim),
            nanoseconds_of(status.st_ctim)};
}

bool FileStamp::is_racy(std::int64_t taken_ns) const {
    constexpr std::int64_t kMillisecond = 1'000'000;
    const bool coarse = changed_ns % (10 * kMillisecond) == 0;
    return changed_ns + (coarse ? 2000 : 20) * kMillisecond >= taken_ns;
}

std::optional<FileStamp> stamp_of(const std::filesystem::path& path) {
    struct stat status {};
    if (::lstat(path.c_str(), &status) != 0) return std::nullopt;
    return FileStamp::of(status);
}

std::optional<FileStamp> stamp_of_open_file(int descriptor) {
    struct stat status {};
    if (::fstat(descriptor, &status) != 0) return std::nullopt;
    return FileStamp::of(status);
}

bool hides_mapped_writes(const std::filesystem::path& path) {
    struct statfs system {};
    if (::statfs(path.c_str(), &system) != 0) return false;
    const auto type = static_cast<std::uint32_t>(system.f_type);
    return type == TMPFS_MAGIC || type == RAMFS_MAGIC || type == HUGETLBFS_MAGIC;
}

}  // namespace shoal
