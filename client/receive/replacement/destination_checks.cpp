#include "client/receive/replacement/destination_checks.hpp"

#include <pwd.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string_view>
#include <system_error>
#include <vector>

#include "client/content/existing_content.hpp"
#include "client/content/private_directory.hpp"
#include "client/receive/update/directories.hpp"
#include "common/base/error.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

/// The home of a service, such as /var/www, is an ordinary destination. Only local accounts are read, because
/// a thousand hosts must not list a directory service at once.
std::vector<fs::path> login_homes() {
    std::vector<fs::path> homes;
    if (const char* const own = std::getenv("HOME")) homes.emplace_back(own);
    const auto close = [](FILE* file) { std::fclose(file); };
    const std::unique_ptr<FILE, decltype(close)> accounts(std::fopen("/etc/passwd", "re"), close);
    while (const passwd* account = accounts ? ::fgetpwent(accounts.get()) : nullptr) {
        if (account->pw_shell != nullptr && account->pw_dir != nullptr &&
            std::string_view(account->pw_shell).ends_with("sh"))
            homes.emplace_back(account->pw_dir);
    }
    return homes;
}

/// Filling a directory moves none of its own entries aside.
void refuse_other_types(const fs::path& directory, const TreeListing& source) {
    for (const auto& [path, entry] : source) {
        if (path.empty() || !parent_of(path).empty()) continue;
        const auto status = link_status(directory / path);
        if (!status || (status->st_mode & S_IFMT) == entry.type) continue;
        const std::string type = S_ISDIR(status->st_mode)   ? "directory"
                                 : S_ISLNK(status->st_mode) ? "symbolic link"
                                                            : "file";
        throw Error(ExitCode::kFileSystem, (directory / path).string(),
                    "is a " + type + ", but has another type in the source",
                    "move it away, or push that path by itself");
    }
}

}  // namespace

fs::path follow_destination(fs::path path) {
    std::error_code error;
    if (!fs::is_symlink(path, error)) return path;
    fs::path target = fs::canonical(path, error);
    if (error)
        throw Error(ExitCode::kFileSystem, path.string(),
                    "is a symbolic link whose target cannot be reached (" + error.message() + ")",
                    "create or mount the target, or remove the link");
    if (!target.has_filename())
        throw Error(ExitCode::kFileSystem, path.string(), "is a symbolic link to the root directory",
                    "remove the link");
    for (; fs::is_symlink(path, error); path = path.parent_path() / fs::read_symlink(path))
        require_trusted(path);
    return target;
}

void refuse_likely_mistake(const fs::path& destination, const TreeListing& source,
                           const ReplacementRules& rules) {
    std::error_code error;
    if (rules.extra == ExtraFiles::kDelete || !fs::is_directory(destination, error)) return;
    if (rules.fill) return refuse_other_types(destination, source);
    const auto refusal = [&](const std::string& why) {
        return Error(ExitCode::kFileSystem, destination.string(), why,
                     "choose another --to or --name, or add --delete to replace it and delete its files");
    };
    for (const fs::path& home : login_homes()) {
        const fs::path real = fs::canonical(home, error);
        for (fs::path path = real; path.has_relative_path(); path = path.parent_path())
            if (fs::equivalent(path, destination, error))
                throw refusal(path == real ? "is a home directory"
                                           : "contains the home directory " + home.string());
    }
    if (const std::string keys = ".ssh/authorized_keys";
        is_there(destination / keys) && !source.contains(keys))
        throw refusal("has .ssh/authorized_keys, so it seems to be a home directory");
    if (source.at("").type == S_IFREG && !fs::is_empty(destination, error))
        throw refusal("is a directory that is not empty, and the source is a file");
    // That is what a source looks like whose file system is not mounted.
    if (source.size() == 1 && rules.extra != ExtraFiles::kKeep && !fs::is_empty(destination, error))
        throw refusal("is not empty, but the source is");
}

}  // namespace shoal::client
