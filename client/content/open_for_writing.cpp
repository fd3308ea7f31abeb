#include "client/content/open_for_writing.hpp"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <cerrno>
#include <csignal>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <system_error>
#include <utility>

#include "common/posix/file_descriptor.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;
using FileIdentities = std::set<std::pair<dev_t, ino_t>>;

/// The kernel refuses a read lease while a file is open for writing. Returns nothing if it does not answer
/// that question: only the owner and root may ask, and network file systems refuse leases for their own
/// reasons.
std::optional<bool> lease_is_refused(int file) {
    // A writer that arrives now breaks the lease, and the default signal for that would end this process.
    ::fcntl(file, F_SETSIG, SIGURG);
    if (::fcntl(file, F_SETLEASE, F_RDLCK) == 0) {
        ::fcntl(file, F_SETLEASE, F_UNLCK);
        return false;
    }
    struct statfs info {};
    if (errno != EAGAIN || ::fstatfs(file, &info) != 0) return std::nullopt;
    const auto type = static_cast<std::uint32_t>(info.f_type);
    if (type == NFS_SUPER_MAGIC || type == CIFS_SUPER_MAGIC || type == SMB2_SUPER_MAGIC) return std::nullopt;
    return true;
}

FileIdentities files_written_by_processes() {
    FileIdentities files;
    std::error_code error;
    for (fs::directory_iterator process("/proc", error), end; !error && process != end;
         process.increment(error)) {
        std::error_code denied;
        for (fs::directory_iterator link(process->path() / "fd", denied); !denied && link != end;
             link.increment(denied)) {
            // The mode of the link tells how the file was opened.
            struct stat status {};
            const bool writes =
                ::lstat(link->path().c_str(), &status) == 0 && (status.st_mode & S_IWUSR) != 0;
            if (writes && ::stat(link->path().c_str(), &status) == 0)
                files.emplace(status.st_dev, status.st_ino);
        }
    }
    return files;
}

}  // namespace

std::vector<std::string> files_open_for_writing(const manifest::Walk& walk) {
    std::vector<std::string> open;
    std::optional<FileIdentities> written;
    for (const manifest::WalkedFile& one : walk.files) {
        if (!one.symlink.empty()) continue;
        const FileDescriptor file(::open(one.on_disk.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
        if (file.get() < 0) continue;  // hashing reports that
        std::optional<bool> is_open = lease_is_refused(file.get());
        if (struct stat status{}; !is_open && ::fstat(file.get(), &status) == 0) {
            if (!written) written = files_written_by_processes();
            is_open = written->contains({status.st_dev, status.st_ino});
        }
        if (is_open.value_or(false)) open.push_back(one.on_disk);
    }
    return open;
}

}  // namespace shoal::client
