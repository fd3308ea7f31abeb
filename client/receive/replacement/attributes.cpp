#include "client/receive/replacement/attributes.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>

#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {
namespace {

/// Lustre and sshfs store seconds, and SMB stores tenths of microseconds.
bool has_time(const EntryStatus& status, const ListedEntry& wanted) {
    constexpr long kToleranceNs = 1000;
    const timespec time = timespec_of(wanted.modified_ns);
    const timespec stored = timespec_of(status.stamp.modified_ns);
    return stored.tv_sec == time.tv_sec &&
           (stored.tv_nsec == 0 || std::abs(stored.tv_nsec - time.tv_nsec) <= kToleranceNs);
}

bool has_mode(const EntryStatus& status, const ListedEntry& wanted) {
    return wanted.type == S_IFLNK || (status.mode & kSentModeBits) == wanted.mode;
}

bool exposes(mode_t mode, const ListedEntry& wanted) {
    return wanted.type != S_IFLNK && (mode & ~wanted.mode & (S_IRGRP | S_IROTH)) != 0;
}

bool is_refusal(int reason) {
    return reason == EPERM || reason == EACCES || reason == EROFS || reason == ENOTSUP || reason == ENOSYS ||
           reason == EINVAL;
}

}  // namespace

bool has_attributes(const EntryStatus& status, const ListedEntry& wanted) {
    return has_mode(status, wanted) && has_time(status, wanted);
}

bool may_change_in_place(const EntryStatus& status, const ListedEntry& wanted) {
    // Another name of the file, such as one in a backup, must keep its attributes. So must another user's
    // file.
    return status.has_one_name &&
           (::geteuid() == 0 || status.owner == ::geteuid() || !exposes(status.mode, wanted));
}

int set_attributes(const std::string& path, const struct stat& status, const ListedEntry& wanted) {
    // A directory inherits this bit on the host, and passes its group on with it.
    const mode_t inherited = wanted.type == S_IFDIR ? status.st_mode & S_ISGID : 0;
    int reason = has_mode(status, wanted) ? 0 : change_mode(path, wanted.mode | inherited);
    if (reason != 0 && (!is_refusal(reason) || exposes(status.st_mode, wanted)))
        throw file_error("cannot set the permissions of " + path, reason);
    // libfuse 2 ignores a call with UTIME_OMIT.
    const std::array<timespec, 2> times{{status.st_atim, timespec_of(wanted.modified_ns)}};
    if (!has_time(status, wanted) &&
        ::utimensat(AT_FDCWD, path.c_str(), times.data(), AT_SYMLINK_NOFOLLOW) != 0 &&
        wanted.type != S_IFLNK) {
        reason = errno;
        if (!is_refusal(reason)) throw file_error("cannot set the modification time of " + path, reason);
    }
    return reason;
}

std::optional<std::string> first_path_exposed_by(mode_t mode, const TreeListing& listing) {
    for (const auto& [path, entry] : listing)
        if (exposes(mode, entry)) return path;
    return std::nullopt;
}

}  // namespace shoal::client
