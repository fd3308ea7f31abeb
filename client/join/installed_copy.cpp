#include "client/join/installed_copy.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <set>
#include <string>

#include "common/base/env_variable.hpp"
#include "common/posix/user_directories.hpp"

namespace shoal::client::join {

namespace {

namespace fs = std::filesystem;

/// Returns the directory of the unpacked portable archive that a process runs, or an empty path.
fs::path archive_of(const fs::path& process) {
    constexpr std::string_view kLoader = "/lib/shoal/loader";
    std::error_code error;
    const std::string directory = fs::read_symlink(process / "exe", error).parent_path();
    return directory.ends_with(kLoader) ? directory.substr(0, directory.size() - kLoader.size()) : "";
}

bool is_own_directory(const fs::path& path) {
    struct stat status {};
    return path.is_absolute() && ::lstat(path.c_str(), &status) == 0 && S_ISDIR(status.st_mode) &&
           status.st_uid == ::geteuid();
}

}  // namespace

fs::path own_program() {
    const fs::path archive = archive_of("/proc/self");
    return archive.empty() ? fs::read_symlink("/proc/self/exe") : archive / "bin/shoal";
}

fs::path install_directory() {
    return user_directory("XDG_DATA_HOME", ".local/share") / "shoal";
}

bool runs_installed_copy() {
    std::error_code error;
    return fs::equivalent(archive_of("/proc/self").parent_path(), install_directory(), error);
}

std::vector<InstalledCopy> installed_copies() {
    constexpr std::size_t kIdDigits = 16;
    std::set<fs::path> running;
    std::error_code error;
    for (const fs::directory_entry& process : fs::directory_iterator("/proc", error))
        running.insert(archive_of(process));

    const std::string name = "shoal-cache-" + std::to_string(::geteuid());
    const std::set<fs::path> parents{
        install_directory(), user_directory("XDG_CACHE_HOME", ".cache") / "shoal",
        fs::path(env_variable({"TMPDIR"})) / name, "/tmp/" + name, "/var/tmp/" + name};
    std::vector<InstalledCopy> copies;
    for (const fs::path& parent : parents) {
        if (!is_own_directory(parent)) continue;
        for (const fs::directory_entry& entry : fs::directory_iterator(fs::canonical(parent))) {
            const std::string id = entry.path().filename();
            if (id.size() == kIdDigits && id.find_first_not_of("0123456789abcdef") == std::string::npos &&
                is_own_directory(entry) && fs::exists(entry.path() / "lib/shoal/loader"))
                copies.push_back({entry, running.contains(entry)});
        }
    }
    return copies;
}

}  // namespace shoal::client::join
