#include "client/receive/replacement/tree_scan.hpp"

#include <fcntl.h>

#include <utility>

#include "client/receive/replacement/tree_listing.hpp"
#include "client/receive/update/directories.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {

ScannedEntry::ScannedEntry(const std::filesystem::path& root) {
    if (const auto status = link_status(root)) status_ = *status;
}

std::vector<ScannedEntry>& ScannedEntry::entries(const std::filesystem::path& on_disk,
                                                 const std::function<void()>& step) {
    if (std::exchange(read_, true)) return entries_;
    std::vector<std::string> names = names_in(on_disk);
    const FileDescriptor directory = open_directory(on_disk);
    entries_.reserve(names.size());
    for (std::string& name : names) {
        step();
        ScannedEntry& entry = entries_.emplace_back();
        if (struct stat status{}; ::fstatat(directory.get(), name.c_str(), &status, AT_SYMLINK_NOFOLLOW) == 0)
            entry.status_ = status;
        entry.name_ = std::move(name);
    }
    return entries_;
}

void ScannedEntry::read_ahead(const std::filesystem::path& root, const std::string& path,
                              const std::function<bool(const std::string&)>& enters,
                              const std::function<void()>& step) {
    if (!S_ISDIR(status_.mode) || !enters(path)) return;
    for (ScannedEntry& entry : entries(path_below(root, path), step))
        entry.read_ahead(root, child_of(path, entry.name_), enters, step);
}

}  // namespace shoal::client
