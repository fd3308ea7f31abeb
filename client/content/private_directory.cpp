#include "client/content/private_directory.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <string>

#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {
namespace {

/// NFS may store this process's files under another user id, usually that of nobody for root.
bool owns_new_files(uid_t owner, const std::filesystem::path& directory) {
    std::string trial = directory / ".shoal-owner-XXXXXX";
    if (::mkdtemp(trial.data()) == nullptr) return false;
    struct stat status {};
    const bool same = ::lstat(trial.c_str(), &status) == 0 && status.st_uid == owner;
    ::rmdir(trial.c_str());
    return same;
}

}  // namespace

bool is_untrusted(const std::filesystem::path& path) {
    constexpr mode_t kPublic = S_ISVTX | S_IWOTH;
    struct stat entry {};
    struct stat parent {};
    if (::lstat(path.c_str(), &entry) != 0 || ::stat(path.parent_path().c_str(), &parent) != 0) return false;
    return (parent.st_mode & kPublic) == kPublic && entry.st_uid != ::geteuid() && entry.st_uid != 0 &&
           entry.st_uid != parent.st_uid && !owns_new_files(entry.st_uid, path.parent_path());
}

void require_trusted(const std::filesystem::path& path) {
    if (is_untrusted(path))
        throw Error(ExitCode::kFileSystem, path.string(),
                    "belongs to another user, in a directory to which everyone can write",
                    "remove it, or choose another directory");
}

bool make_private_directory(const std::filesystem::path& path) {
    make_directories(path.parent_path());
    if (::mkdir(path.c_str(), S_IRWXU) == 0) return true;
    if (errno != EEXIST) throw file_error(path.parent_path().string(), errno);
    require_trusted(path);
    struct stat status {};
    if (::lstat(path.c_str(), &status) != 0) return false;  // its user has just removed it
    if (!S_ISDIR(status.st_mode)) throw file_error(path.string(), EEXIST);
    if ((status.st_mode & ACCESSPERMS) != S_IRWXU) change_mode(path, S_IRWXU | (status.st_mode & S_ISGID));
    return false;
}

}  // namespace shoal::client
