#include "client/receive/replacement/directories.hpp"

#include <dirent.h>

#include <algorithm>
#include <memory>

#include "common/posix/file_io.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

fs::path path_below(const fs::path& root, std::string_view path) {
    return path.empty() ? root : root / path;
}

std::optional<struct stat> link_status(const std::string& path) {
    struct stat status {};
    if (::lstat(path.c_str(), &status) != 0) return std::nullopt;
    return status;
}

std::vector<std::string> names_in(const fs::path& directory) {
    std::vector<std::string> names;
    const auto close = [](DIR* stream) { ::closedir(stream); };
    const std::unique_ptr<DIR, decltype(close)> stream(::opendir(directory.c_str()), close);
    while (const dirent* entry = stream ? ::readdir(stream.get()) : nullptr)
        if (const std::string_view name = entry->d_name; name != "." && name != "..")
            names.emplace_back(name);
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
