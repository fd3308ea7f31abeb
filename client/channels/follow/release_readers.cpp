#include "client/channels/follow/release_readers.hpp"

#include <sys/file.h>

#include <cerrno>
#include <fstream>
#include <mutex>
#include <system_error>

#include "common/base/log.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"
#include "common/posix/mount_table.hpp"
#include "common/text/text.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

std::string first_component(const std::string& path) {
    return path.substr(0, path.find('/'));
}

/// Returns the directory as a bind mount of it would be listed, with a slash after its root.
Mount as_mount(const std::string& directory) {
    Mount found = mount_of(directory);
    found.point = fs::path(found.point) / "";
    found.root = (fs::path(found.root) / "").string() + directory.substr(found.point.size());
    return found;
}

/// Reads each mount namespace once. Its first mount identifies it, because every user may read that.
void add_mounted_entries(const fs::path& process, const Mount& folder, std::set<std::string>& namespaces,
                         std::set<std::string>& names) {
    std::string first;
    if (!std::getline(std::ifstream(process / "mountinfo"), first) || !namespaces.insert(first).second)
        return;
    for (const Mount& mount : mount_table(process))
        if (mount.device == folder.device && mount.root.starts_with(folder.root))
            names.insert(first_component(mount.root.substr(folder.root.size())));
}

/// Only reads links, because a stat of another program's file could wait for an unreachable server.
std::set<std::string> entries_in_use(const fs::path& folder) {
    std::set<std::string> names;
    std::error_code error;
    const std::string prefix = fs::canonical(folder, error).string() + "/";
    if (error) return names;
    const auto add = [&](const fs::path& link) {
        std::error_code denied;
        const std::string target = fs::read_symlink(link, denied);
        if (target.starts_with(prefix)) names.insert(first_component(target.substr(prefix.size())));
    };
    const Mount own = as_mount(prefix);
    std::set<std::string> namespaces;
    add_mounted_entries("/run/shoal-node", own, namespaces, names);
    const fs::path self = fs::read_symlink("/proc/self", error);
    for (const std::string& id : names_in("/proc")) {
        if (!parse_number<std::uint64_t>(id)) continue;
        const fs::path process = "/proc/" + id;
        add_mounted_entries(process, own, namespaces, names);
        if (id == self.native()) continue;
        add(process / "cwd");
        add(process / "exe");
        for (const std::string& descriptor : names_in(process / "fd")) add(process / "fd" / descriptor);
    }
    return names;
}

}  // namespace

bool ReleaseReaders::are_mounts_hidden() {
    if (std::ifstream("/proc/1/mountinfo")) return false;
    static std::once_flag warned;
    std::call_once(warned, [] {
        log::warning(
            "cannot see which releases containers use, so old releases stay until their space is needed: "
            "remove ProtectProc= from the unit, or hidepid= from /proc");
    });
    return true;
}

bool ReleaseReaders::is_in_use(const std::string& content, std::int64_t now) {
    const FileDescriptor directory = open_directory(folder_ / content);
    if (directory.get() < 0) return errno != ENOENT && errno != ENOTDIR;
    if (::flock(directory.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) return true;
    if (std::exchange(scanned_at_, now) != now) open_ = entries_in_use(folder_);
    return open_.contains(first_component(content));
}

}  // namespace shoal::daemon
