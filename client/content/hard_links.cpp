#include "client/content/hard_links.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <map>
#include <system_error>
#include <utility>

#include "common/base/mutex.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {
namespace {

/// The lock is held from the stat before an operation to the stat after it, so that no other thread sees a
/// ctime which is not recorded yet.
class LinkTimes {
  public:
    static LinkTimes& instance() {
        static LinkTimes times;
        return times;
    }

    std::optional<FileStamp> stamp(const std::string& path, bool follow) {
        struct stat info {};
        const auto read = [&] {
            return ::fstatat(AT_FDCWD, path.c_str(), &info, follow ? 0 : AT_SYMLINK_NOFOLLOW) == 0;
        };
        if (!read()) return std::nullopt;
        const Lock lock(mutex_);
        // Another ctime than the recorded one may be from before a link that was made meanwhile.
        const auto known = times_.find({info.st_dev, info.st_ino});
        if (known != times_.end() && known->second.latest != nanoseconds_of(info.st_ctim) && !read())
            return std::nullopt;
        FileStamp stamp = FileStamp::of(info);
        stamp.changed_ns = original(info);
        stamp.device = info.st_dev;
        return stamp;
    }

    /// Runs a system call that adds or removes a name of the file at `path`. Returns 0 or errno.
    template <typename Call>
    int change(const std::string& path, const Call& call) {
        // Closed after the lock is released, because freeing a large file takes long.
        const FileDescriptor file(::open(path.c_str(), O_PATH | O_CLOEXEC));
        if (file.get() < 0) return errno;
        const Lock lock(mutex_);
        struct stat before {};
        struct stat after {};
        if (::fstat(file.get(), &before) != 0 || call() != 0) return errno;
        const std::int64_t first = original(before);
        if (::fstat(file.get(), &after) == 0 && after.st_nlink > 0)
            times_[{before.st_dev, before.st_ino}] = {first, nanoseconds_of(after.st_ctim)};
        else
            times_.erase({before.st_dev, before.st_ino});
        if (after.st_nlink > 0) last_ = std::max(last_, nanoseconds_of(after.st_ctim));
        return 0;
    }

    std::int64_t last() {
        const Lock lock(mutex_);
        return last_;
    }

  private:
    struct Times {
        std::int64_t original = 0;
        std::int64_t latest = 0;
    };

    std::int64_t original(const struct stat& info) SHOAL_REQUIRES(mutex_) {
        const std::int64_t now = nanoseconds_of(info.st_ctim);
        const auto known = times_.find({info.st_dev, info.st_ino});
        return known != times_.end() && known->second.latest == now ? known->second.original : now;
    }

    Mutex mutex_;
    std::int64_t last_ SHOAL_GUARDED_BY(mutex_) = 0;
    std::map<std::pair<dev_t, ino_t>, Times> times_ SHOAL_GUARDED_BY(mutex_);
};

void unlink_entry(const std::filesystem::directory_entry& entry) {
    std::error_code error;
    if (entry.is_symlink(error)) return;
    if (entry.is_regular_file(error)) remove_hard_link(entry.path().native());
    if (!entry.is_directory(error)) return;
    for (std::filesystem::directory_iterator below(entry, error), end; !error && below != end;
         below.increment(error))
        unlink_entry(*below);
}

}  // namespace

std::optional<FileStamp> content_stamp(const std::string& path, bool follow) {
    return LinkTimes::instance().stamp(path, follow);
}

std::int64_t last_link_ns() {
    return LinkTimes::instance().last();
}

int add_hard_link(const std::string& from, const std::string& to) {
    return LinkTimes::instance().change(
        from, [&] { return ::linkat(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), AT_SYMLINK_FOLLOW); });
}

int remove_hard_link(const std::string& path) {
    return LinkTimes::instance().change(path, [&] { return ::unlink(path.c_str()); });
}

void unlink_files(const std::filesystem::path& path) {
    std::error_code missing;
    unlink_entry(std::filesystem::directory_entry(path, missing));
}

}  // namespace shoal::client
