#include "manifest/open_writers.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <fstream>
#include <set>

#include "common/posix/file_descriptor.hpp"
#include "common/posix/for_each_index.hpp"
#include "common/posix/list_directory.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"

namespace shoal::manifest {
namespace {

using WrittenFiles = std::map<std::pair<dev_t, ino_t>, std::string>;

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

WrittenFiles files_written_by_processes() {
    WrittenFiles files;
    for (const std::string& process : names_in("/proc")) {
        const std::string directory = "/proc/" + process + "/fd/";
        for (const std::string& descriptor : names_in(directory)) {
            const std::string link = directory + descriptor;
            // The mode of the link tells how the file was opened.
            struct stat status {};
            const bool writes = ::lstat(link.c_str(), &status) == 0 && (status.st_mode & S_IWUSR) != 0;
            if (writes && ::stat(link.c_str(), &status) == 0)
                files.try_emplace({status.st_dev, status.st_ino}, process);
        }
    }
    return files;
}

/// " by python3 (process 12)", or nothing if this user cannot see the writer.
std::string by_writer(const WalkedFile& file) {
    const WrittenFiles written = files_written_by_processes();
    const auto found = written.find({file.device, file.inode});
    if (found == written.end()) return {};
    std::string name;
    std::getline(std::ifstream("/proc/" + found->second + "/comm"), name);
    return fmt::format(" by {} (process {})", name, found->second);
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

std::vector<std::string> files_open_for_writing(const Walk& walk) {
    // A cached file had no writer when it was hashed, and is unchanged. Many small ones take long to ask
    // about.
    constexpr std::uint64_t kSmallFile = 1 << 20;
    std::vector<std::uint8_t> suspect(walk.files.size());
    for_each_index(walk.files.size(), [&](std::size_t at) {
        const WalkedFile& one = walk.files[at];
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

bool refuse_open_files(Walk& walk, const std::vector<std::string>& allowed) {
    const std::vector<std::string> paths = files_open_for_writing(walk);
    const std::set<std::string> open(paths.begin(), paths.end());
    std::vector<const WalkedFile*> refused;
    for (WalkedFile& file : walk.files) {
        if (!open.contains(file.on_disk)) continue;
        file.version.clear();
        if (std::ranges::none_of(allowed,
                                 [&](const std::string& glob) { return glob_matches(glob, file.path); }))
            refused.push_back(&file);
    }
    if (refused.empty()) return !open.empty();
    throw Error(
        ExitCode::kFileSystem, printable(refused.front()->on_disk),
        fmt::format(
            "is open for writing{}, so it may be incomplete{}", by_writer(*refused.front()),
            refused.size() == 1 ? "" : fmt::format(" ({} are open)", count_of(refused.size(), "file"))),
        "let the writer finish, leave it out with --exclude, or take it as it is with --allow-open");
}

}  // namespace shoal::manifest
