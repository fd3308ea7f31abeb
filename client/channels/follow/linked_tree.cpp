#include "client/channels/follow/linked_tree.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <iterator>
#include <optional>
#include <system_error>

#include "client/content/hard_links.hpp"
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

bool is_same_file(const struct stat& a, const fs::path& b) {
    struct stat other {};
    return ::lstat(b.c_str(), &other) == 0 && a.st_dev == other.st_dev && a.st_ino == other.st_ino;
}

/// Returns nothing if there is no file below `content`.
std::optional<bool> shares_first_file(const fs::path& tree, const fs::path& content) {
    std::error_code error;
    for (fs::directory_iterator entry(content, error), end; !error && entry != end; entry.increment(error)) {
        if (is_hidden(entry->path().filename())) continue;
        const fs::path other = tree / entry->path().filename();
        struct stat info {};
        if (::lstat(entry->path().c_str(), &info) != 0) return false;
        if (S_ISREG(info.st_mode)) return is_same_file(info, other);
        if (!S_ISDIR(info.st_mode)) continue;
        if (const auto below = shares_first_file(other, entry->path())) return below;
    }
    return error ? std::optional(false) : std::nullopt;
}

}  // namespace

void make_linked_tree(const fs::path& content, const fs::path& tree) {
    struct stat original {};
    if (::stat(content.c_str(), &original) != 0) throw file_error(content.string(), errno);
    if (::mkdir(tree.c_str(), S_IRWXU) != 0) throw file_error(tree.string(), errno);
    std::error_code error;
    for (fs::directory_iterator entry(content, error), end; !error && entry != end; entry.increment(error)) {
        const fs::path& from = entry->path();
        if (is_hidden(from.filename())) continue;
        const fs::path to = tree / from.filename();
        if (entry->is_symlink()) {
            fs::copy_symlink(from, to);
        } else if (entry->is_directory()) {
            make_linked_tree(from, to);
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

bool is_linked_tree(const fs::path& tree, const fs::path& content) {
    std::error_code error;
    if (!fs::is_directory(fs::symlink_status(tree, error))) return false;
    auto unmatched = std::distance(fs::directory_iterator(tree, error), fs::directory_iterator());
    for (fs::directory_iterator entry(content, error), end; !error && entry != end; entry.increment(error)) {
        if (is_hidden(entry->path().filename())) continue;
        const fs::path other = tree / entry->path().filename();
        struct stat info {};
        if (::lstat(entry->path().c_str(), &info) != 0) return false;
        std::error_code no_link;
        const bool same = S_ISDIR(info.st_mode)   ? is_linked_tree(other, entry->path())
                          : S_ISLNK(info.st_mode) ? fs::read_symlink(other, no_link).native() ==
                                                        fs::read_symlink(entry->path(), error).native()
                                                  : is_same_file(info, other);
        if (!same) return false;
        --unmatched;
    }
    return !error && unmatched == 0;
}

bool may_be_linked_tree(const fs::path& tree, const fs::path& content) {
    return shares_first_file(tree, content).value_or(false);
}

}  // namespace shoal::daemon
