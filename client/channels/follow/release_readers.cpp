#include "client/channels/follow/release_readers.hpp"

#include <sys/file.h>

#include <cerrno>
#include <system_error>

#include "common/posix/file_io.hpp"
#include "common/text/text.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

std::string first_component(const std::string& path) {
    return path.substr(0, path.find('/'));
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
    const fs::path self = fs::read_symlink("/proc/self", error);
    for (fs::directory_iterator process("/proc", error), end; !error && process != end;
         process.increment(error)) {
        const fs::path id = process->path().filename();
        if (id == self || !parse_number<std::uint64_t>(id.native())) continue;
        add(process->path() / "cwd");
        add(process->path() / "exe");
        std::error_code denied;
        for (fs::directory_iterator file(process->path() / "fd", denied); !denied && file != end;
             file.increment(denied))
            add(file->path());
    }
    return names;
}

}  // namespace

bool ReleaseReaders::is_in_use(const std::string& content, std::int64_t now) {
    const FileDescriptor directory = open_directory(folder_ / content);
    if (directory.get() < 0) return false;
    if (::flock(directory.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) return true;
    if (std::exchange(scanned_at_, now) != now) open_ = entries_in_use(folder_);
    return open_.contains(first_component(content));
}

}  // namespace shoal::daemon
