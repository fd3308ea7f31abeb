#include "client/remote/daemon_trust.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include "common/posix/local_user.hpp"

namespace shoal::remote {

bool is_trusted_user(uid_t user) {
    if (user == ::geteuid() || user == 0 || is_system_account(user)) return true;
    // A dynamic user of systemd may have no account. Only root can create this RuntimeDirectory= for it.
    struct stat directory {};
    return ::stat("/run/shoal", &directory) == 0 && directory.st_uid == user;
}

bool is_users_place(const std::filesystem::path& socket, uid_t user) {
    std::filesystem::path step;
    bool open_to_all = false;
    for (const std::filesystem::path& part : std::filesystem::absolute(socket)) {
        step /= part;
        struct stat entry {};
        if (::lstat(step.c_str(), &entry) != 0) return false;
        if (entry.st_uid != 0 && entry.st_uid != ::geteuid()) return entry.st_uid == user && !open_to_all;
        if (::stat(step.c_str(), &entry) != 0) return false;
        open_to_all = (entry.st_mode & S_IWOTH) != 0;
    }
    return false;
}

}  // namespace shoal::remote
