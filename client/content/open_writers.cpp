#include "client/content/open_writers.hpp"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <cerrno>
#include <csignal>
#include <set>

#include "common/posix/file_descriptor.hpp"
#include "common/posix/for_each_index.hpp"
#include "common/posix/list_directory.hpp"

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
    for (const std::string& process : names_in("/proc")) {
        const std::string directory = "/proc/" + process + "/fd/";
        for (const std::string& descriptor : names_in(directory)) {
            const std::string link = directory + descriptor;
            // The mode of the link tells how the file was opened.
            struct stat status {};
            const bool writes = ::lstat(link.c_str(), &status) == 0 && (status.st_mode & S_IWUSR) != 0;
            if (writes && ::stat(link.c_str(), &status) == 0) files.emplace(status.st_dev, status.st_ino);
        }
    }
    return files;
}

}  // namespace

Writers WriterProbe::writers_of(const std::string& path) {
    const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    struct stat status {};
    if (file.get() < 0 || ::fstat(file.get(), &status) != 0) return Writers::kNone;
    if (const auto refused = lease_is_refused(file.get())) return *refused ? Writers::kSome : Writers::kNone;
    if (!written_) written_ = files_written_by_processes();
    return written_->contains({status.st_dev, status.st_ino}) ? Writers::kSome : Writers::kUnknown;
}

std::vector<std::string> files_open_for_writing(const manifest::Walk& walk) {
    // A cached file had no writer when it was hashed, and is unchanged. Many small ones take long to ask
    // about.
    constexpr std::uint64_t kSmallFile = 1 << 20;
    std::vector<std::uint8_t> suspect(walk.files.size());
    for_each_index(walk.files.size(), [&](std::size_t at) {
        const manifest::WalkedFile& one = walk.files[at];
        if (!one.symlink.empty() || (one.cached && one.size < kSmallFile)) return;
        const FileDescriptor file(::open(one.on_disk.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
        suspect[at] = file.get() >= 0 && lease_is_refused(file.get()).value_or(true);
    });
    std::vector<std::string> open;
    WriterProbe probe;
    for (std::size_t at = 0; at < suspect.size(); ++at)
        if (suspect[at] != 0 && probe.writers_of(walk.files[at].on_disk) == Writers::kSome)
            open.push_back(walk.files[at].on_disk);
    return open;
}

}  // namespace shoal::client
