#include "common/posix/file_lock.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <cerrno>
#include <utility>

#include "common/base/error.hpp"
#include "common/posix/local_file_system.hpp"

namespace shoal {
namespace {

FileDescriptor open_lock_file(const std::filesystem::path& file, mode_t mode, int flags) {
    FileDescriptor opened(::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | flags, mode));
    if (opened.get() < 0) throw file_error(file.native(), errno);
    return opened;
}

}  // namespace

FileLock::FileLock(FileDescriptor file) : file_(std::move(file)) {
    if (file_.get() < 0) return;
    int result = ::flock(file_.get(), LOCK_EX | LOCK_NB);
    while (result != 0 && errno == EINTR) result = ::flock(file_.get(), LOCK_EX | LOCK_NB);
    state_ = result == 0 ? State::kHeld : errno == EWOULDBLOCK ? State::kBusy : State::kUnsupported;
}

FileLock::FileLock(const std::filesystem::path& file, mode_t mode, int flags)
    : FileLock(open_lock_file(file, mode, flags)) {}

void FileLock::admit_sqlite() {
    struct statfs system {};
    if (state_ != State::kHeld || (::fstatfs(file_.get(), &system) == 0 && is_local(system))) return;
    ::flock(file_.get(), LOCK_UN);
    struct flock byte {};
    byte.l_type = F_WRLCK;
    byte.l_start = off_t{1} << 50;  // beyond the largest database
    byte.l_len = 1;
    if (::fcntl(file_.get(), F_OFD_SETLK, &byte) != 0)
        state_ = errno == EAGAIN || errno == EACCES ? State::kBusy : State::kUnsupported;
}

bool FileLock::is_at(const std::filesystem::path& file) const {
    struct stat ours {};
    struct stat theirs {};
    return ::fstat(file_.get(), &ours) == 0 && ::stat(file.c_str(), &theirs) == 0 &&
           ours.st_dev == theirs.st_dev && ours.st_ino == theirs.st_ino;
}

}  // namespace shoal
