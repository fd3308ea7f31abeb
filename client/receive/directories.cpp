#include "client/receive/directories.hpp"

#include <algorithm>
#include <system_error>

#include "common/posix/file_io.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

fs::path path_below(const fs::path& root, std::string_view path) {
    return path.empty() ? root : root / path;
}

std::optional<struct stat> link_status(const fs::path& path) {
    struct stat status {};
    if (::lstat(path.c_str(), &status) != 0) return std::nullopt;
    return status;
}

std::vector<std::string> names_in(const fs::path& directory) {
    std::vector<std::string> names;
    std::error_code error;
    for (fs::directory_iterator entry(directory, error), end; !error && entry != end; entry.increment(error))
        names.push_back(entry->path().filename());
    std::ranges::sort(names);
    return names;
}

WritableDirectory::WritableDirectory(const fs::path& path) {
    const auto status = link_status(path);
    if (!status || !S_ISDIR(status->st_mode) || (status->st_mode & S_IWUSR) != 0) return;
    mode_ = status->st_mode & ALLPERMS;
    directory_ = open_directory(path);
    if (::fchmod(directory_.get(), mode_ | S_IWUSR) != 0) directory_.close();
}

WritableDirectory::~WritableDirectory() {
    if (directory_.get() >= 0) ::fchmod(directory_.get(), mode_);
}

}  // namespace shoal::client
