#include "client/channels/follow/linked_tree.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <iterator>
#include <optional>
#include <system_error>

#include "client/content/hard_links.hpp"
#include "client/receive/update/directories.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "manifest/path_rules.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

/// A StagingFolder, where the content is being mended: no part of it.
bool is_hidden(const fs::path& name) {
    return manifest::is_working_directory(name.native());
}

/// Whether both are one file, or symbolic links with the same text.
bool is_same_entry(const fs::path& one, const fs::path& other) {
    const auto first = client::link_status(one);
    const auto second = client::link_status(other);
    if (!first || !second) return false;
    std::error_code gone;
    if (S_ISLNK(first->st_mode) && S_ISLNK(second->st_mode))
        return fs::read_symlink(one, gone).native() == fs::read_symlink(other, gone).native();
    return first->st_dev == second->st_dev && first->st_ino == second->st_ino;
}

}  // namespace

void link_tree(const fs::path& content, const fs::path& tree) {
    struct stat original {};
    if (::stat(content.c_str(), &original) != 0) throw file_error(content.string(), errno);
    const bool is_new = ::mkdir(tree.c_str(), S_IRWXU) == 0;
    if (!is_new && (errno != EEXIST || ::chmod(tree.c_str(), original.st_mode | S_IRWXU) != 0))
        throw file_error(tree.string(), errno);
    std::error_code error;
    for (fs::directory_iterator entry(content, error), end; !error && entry != end; entry.increment(error)) {
        const fs::path& from = entry->path();
        if (is_hidden(from.filename())) continue;
        const fs::path to = tree / from.filename();
        if (!is_new && (entry->is_symlink() || !entry->is_directory())) {
            if (is_same_entry(from, to)) continue;
            client::delete_all(to);
        }
        if (entry->is_symlink()) {
            fs::copy_symlink(from, to);
        } else if (entry->is_directory()) {
            link_tree(from, to);
        } else if (const int reason = client::add_hard_link(from, to)) {
            if (reason != EPERM && reason != EOPNOTSUPP) throw file_error(to.string(), reason);
            throw Error(ExitCode::kFileSystem, to.string(), "its file system has no hard links",
                        "use 'shoal follow --place link'");
        }
    }
    if (error) throw file_error(content.string(), error.value());
    constexpr mode_t kReadOnly = 0555;
    if (::chmod(tree.c_str(), original.st_mode & kReadOnly) != 0) throw file_error(tree.string(), errno);
    sync_folder(tree);
}

std::vector<std::string> foreign_entries(const fs::path& tree, const fs::path& content) {
    std::vector<std::string> foreign;
    for (const std::string& name : names_in(tree)) {
        std::error_code missing;
        const fs::file_type type = fs::symlink_status(tree / name, missing).type();
        if (type != fs::symlink_status(content / name, missing).type())
            foreign.push_back(name);
        else if (type == fs::file_type::directory)
            for (const std::string& below : foreign_entries(tree / name, content / name))
                foreign.push_back(client::child_of(name, below));
    }
    return foreign;
}

bool is_linked_tree(const fs::path& tree, const fs::path& content) {
    std::error_code error;
    if (!fs::is_directory(fs::symlink_status(tree, error))) return false;
    auto unmatched = std::distance(fs::directory_iterator(tree, error), fs::directory_iterator());
    for (fs::directory_iterator entry(content, error), end; !error && entry != end; entry.increment(error)) {
        if (is_hidden(entry->path().filename())) continue;
        const fs::path other = tree / entry->path().filename();
        const bool same = !entry->is_symlink() && entry->is_directory() ? is_linked_tree(other, entry->path())
                                                                        : is_same_entry(entry->path(), other);
        if (!same) return false;
        --unmatched;
    }
    return !error && unmatched == 0;
}

bool may_be_linked_tree(const fs::path& tree, const fs::path& content) {
    std::error_code error;
    for (fs::directory_iterator entry(content, error), end; !error && entry != end; entry.increment(error)) {
        const fs::path other = tree / entry->path().filename();
        std::error_code gone;
        if (entry->is_symlink(gone)) continue;
        if (entry->is_directory(gone)
                ? fs::is_directory(other, gone) && may_be_linked_tree(other, entry->path())
                : is_same_entry(entry->path(), other))
            return true;
    }
    return false;
}

}  // namespace shoal::daemon
