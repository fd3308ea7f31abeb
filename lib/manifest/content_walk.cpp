#include "manifest/content_walk.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <map>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"
#include "manifest/path_rules.hpp"
#include "manifest/tree.hpp"

namespace shoal::manifest {
namespace {

namespace fs = std::filesystem;

using Identity = std::pair<dev_t, ino_t>;

Identity identity(const struct stat& status) {
    return {status.st_dev, status.st_ino};
}

struct stat status_of(const std::string& path, bool follow) {
    struct stat status {};
    if ((follow ? ::stat(path.c_str(), &status) : ::lstat(path.c_str(), &status)) != 0) {
        throw file_error(printable(path), errno);
    }
    return status;
}

WalkedFile to_file(std::string path, std::string on_disk, const struct stat& status) {
    WalkedFile file;
    file.path = std::move(path);
    file.on_disk = std::move(on_disk);
    file.size = static_cast<std::uint64_t>(status.st_size);
    file.modified = nanoseconds_of(status.st_mtim);
    file.changed = nanoseconds_of(status.st_ctim);
    file.inode = status.st_ino;
    file.device = status.st_dev;
    file.mode = status.st_mode;
    file.executable = (status.st_mode & S_IXUSR) != 0;
    return file;
}

/// Allocates once and exactly, because the walk keeps the result.
std::string joined(const std::string& directory, const std::string& name) {
    std::string path(directory.size() + 1 + name.size(), '/');
    std::ranges::copy(name, std::ranges::copy(directory, path.begin()).out + 1);
    return path;
}

struct DirectoryEntry {
    std::string name;
    /// Of a regular file. It is found faster while the directory is open.
    std::optional<struct stat> status;
};

/// Returns the entries in order.
std::vector<DirectoryEntry> entries_of(const std::string& folder) {
    std::error_code error;
    std::vector<std::string> names = names_in(folder, error);
    if (error) throw file_error(printable(folder), error.value());
    const FileDescriptor directory = open_directory(folder);
    std::vector<DirectoryEntry> entries;
    entries.reserve(names.size());
    for (std::string& name : names) {
        struct stat status {};
        const bool regular = ::fstatat(directory.get(), name.c_str(), &status, AT_SYMLINK_NOFOLLOW) == 0 &&
                             S_ISREG(status.st_mode);
        entries.push_back({std::move(name), regular ? std::optional(status) : std::nullopt});
    }
    return entries;
}

/// Is that above the root, or the root itself? `path` is relative, and without needless dots.
bool leaves_root(const std::string& path) {
    return path.empty() || path == "." || path == ".." || path.starts_with("../");
}

std::vector<std::string> patterns_to_check(const WalkOptions& options) {
    if (!options.warn_unmatched) return {};
    std::vector<std::string> patterns = options.filter.include;
    patterns.insert(patterns.end(), options.filter.exclude.begin(), options.filter.exclude.end());
    return patterns;
}

void warn_about_patterns(const std::vector<std::string>& unmatched, Walk& walk) {
    for (const std::string& pattern : unmatched)
        walk.warnings.push_back(fmt::format("the pattern '{}' matches nothing in the source{}",
                                            printable(pattern),
                                            walk.single_file ? ", which is a single file" : ""));
}

class Walker {
  public:
    Walker(std::string root, const WalkOptions& options, std::set<Identity> ignore)
        : root_(std::move(root)), options_(options), filter_(options.filter), ignore_(std::move(ignore)) {
        filter_.hidden = true;  // visit() counts the dot files that it leaves out
    }

    Walk run() {
        if (options_.only) {
            for (const std::string& path : *options_.only) visit_listed(path);
        } else {
            walk_folder("", root_, status_of(root_, true));
        }
        sort_by_path(walk_.files);
        sort_by_path(walk_.tree_entries);
        if (options_.whole_tree) separate_links(walk_, root_);
        for (const LeftOut* left_out : {&links_, &special_, &dot_files_, &empty_, &working_})
            left_out->report(walk_.warnings);
        warn_about_patterns(unmatched_, walk_);
        return std::move(walk_);
    }

  private:
    template <typename Entry>
    static void sort_by_path(std::vector<Entry>& entries) {
        if (!std::ranges::is_sorted(entries, path_less, &Entry::path))
            std::ranges::sort(entries, path_less, &Entry::path);
        entries.erase(std::unique(entries.begin(), entries.end()), entries.end());
    }

    [[nodiscard]] std::size_t found() const {
        return walk_.files.size() + walk_.tree_entries.size() + empty_.count();
    }

    void walk_folder(const std::string& path, const std::string& on_disk, const struct stat& status) {
        const std::vector<DirectoryEntry> entries = entries_of(on_disk);
        if (!above_.insert(identity(status)).second) {
            throw Error(ExitCode::kFileSystem, printable(on_disk),
                        "a symbolic link points to one of its parent directories",
                        "remove it, or leave links out");
        }
        const std::size_t before = found();
        for (const auto& [name, known] : entries) {
            try {
                visit(path.empty() ? name : joined(path, name), joined(on_disk, name), name, known);
            } catch (const Error& failure) {
                if (options_.skip_unsendable && failure.error_number() == EACCES) {
                    walk_.warnings.push_back(printable(on_disk + "/" + name) +
                                             " cannot be read, so its changes are not published: allow "
                                             "access, or leave it out with --exclude");
                    continue;
                }
                const bool refused = failure.error_number() == 0;
                if (!options_.skip_unsendable || (!refused && failure.error_number() != ENOENT)) throw;
                if (refused) walk_.warnings.emplace_back(failure.what());
            }
        }
        above_.erase(identity(status));
        if (path.empty() || found() != before || !filter_.takes_directory(path)) return;
        options_.whole_tree ? walk_.tree_entries.push_back({path, ""}) : empty_.add(path);
    }

    /// A path of WalkOptions::only; every folder on the way must be fit for a manifest too.
    void visit_listed(const std::string& listed) {
        const std::string path = std::filesystem::path(listed).lexically_normal().string();
        const std::string trimmed = path.ends_with('/') ? path.substr(0, path.size() - 1) : path;
        if (trimmed.starts_with('/') || leaves_root(trimmed)) {
            throw Error(ExitCode::kUsage, printable(listed), "is not inside the directory to share",
                        "list paths relative to it");
        }
        const auto elements = split_path(trimmed);
        for (const std::string_view name : elements) check_name(std::string(name), root_ + "/" + trimmed);
        visit(trimmed, root_ + "/" + trimmed, std::string(elements.back()), std::nullopt, true);
    }

    void visit(std::string path, std::string on_disk, const std::string& name,
               const std::optional<struct stat>& known, bool listed = false) {
        struct stat status = known ? *known : status_of(on_disk, false);
        const bool is_link = S_ISLNK(status.st_mode);
        std::erase_if(unmatched_, [&](const std::string& pattern) {
            return glob_matches(pattern, path, S_ISDIR(status.st_mode));
        });
        if (name.starts_with(kPushRecordPrefix) && S_ISREG(status.st_mode) && is_working_directory(name))
            return;
        const bool wanted =
            listed || (S_ISDIR(status.st_mode) ? filter_.enters_folder(path) : filter_.takes_file(path));
        if (!wanted) return;
        if (!listed && !options_.filter.hidden && name.starts_with('.')) return dot_files_.add(path);
        if (options_.whole_tree && is_working_directory(name)) return working_.add(path);
        if (is_link && options_.symlinks == Symlinks::kSkip) return links_.add(path);
        if (is_link && keep_link(path, on_disk, name)) return;
        if (is_link) status = status_of(on_disk, true);
        if (S_ISDIR(status.st_mode)) {
            if (is_link && !filter_.enters_folder(path)) return;
            check_name(name, on_disk);
            const bool was_outside = std::exchange(outside_, outside_ || is_link);
            walk_folder(path, on_disk, status);
            outside_ = was_outside;
            return;
        }
        if (!S_ISREG(status.st_mode)) {
            if (options_.whole_tree) throw special_file_error(on_disk);
            return special_.add(path);
        }
        if (ignore_.contains(identity(status))) return;
        check_name(name, on_disk);
        walk_.files.emplace_back(to_file(std::move(path), std::move(on_disk), status)).followed = is_link;
    }

    /// Records the link, or returns false if it is to be followed.
    bool keep_link(const std::string& path, const std::string& on_disk, const std::string& name) {
        if (options_.symlinks == Symlinks::kFollow || outside_) return false;
        std::error_code error;
        std::string text = std::filesystem::read_symlink(on_disk, error).string();
        if (error) throw file_error(printable(on_disk), error.value());
        std::string target = link_target(path, text);
        // Only a whole tree keeps the text, whose ".." elements must then be safe as they are.
        if (!options_.whole_tree && !text.starts_with('/')) text = link_text(path, target);
        const auto is_directory = [this](const std::string& one) {
            std::error_code missing;
            const std::filesystem::path real = std::filesystem::canonical(root_ + "/" + one, missing);
            return !missing && real == std::filesystem::canonical(root_) / one &&
                   std::filesystem::is_directory(real, missing);
        };
        if (target == ".." || target.starts_with("../") || !link_stays_inside(path, text, is_directory)) {
            if (options_.symlinks == Symlinks::kFollowOutside || is_hugging_face_blob(root_, on_disk))
                return false;
            throw Error(ExitCode::kFileSystem, printable(on_disk),
                        fmt::format("the link points outside the content, to {}",
                                    printable(std::filesystem::read_symlink(on_disk, error).string())),
                        "send its target with --symlinks follow-outside, or leave it out with --exclude");
        }
        check_name(name, on_disk);
        if (options_.whole_tree || target == ".") {
            walk_.tree_entries.push_back({path, std::move(text)});
            return true;
        }
        WalkedFile& file = walk_.files.emplace_back();
        file.path = path;
        file.on_disk = on_disk;
        file.symlink = std::move(target);
        return true;
    }

    static void check_name(const std::string& name, const std::string& on_disk) {
        auto problem = name_problem(name);
        if (name.contains("_____padding_file_")) problem = "marks a padding file";
        if (problem) {
            throw Error(ExitCode::kFileSystem, printable(on_disk), fmt::format("the name {}", *problem),
                        "other clients would rename it: rename it, or leave it out with --exclude");
        }
    }

    std::string root_;
    const WalkOptions& options_;
    PathFilter filter_;
    std::vector<std::string> unmatched_ = patterns_to_check(options_);
    std::set<Identity> ignore_;
    std::set<Identity> above_;  // folders from the root down to here, against links in a circle
    bool outside_ = false;      // below a followed link, where the text of a link means something else
    Walk walk_;
    LeftOut links_ = LeftOut::links();
    LeftOut special_ = LeftOut::special_files();
    LeftOut dot_files_ = LeftOut::dot_files();
    LeftOut empty_{"empty folder", "left out, see --whole-tree"};
    LeftOut working_{"temporary shoal directory", "left out"};
};

}  // namespace

void LeftOut::add(const std::string& path) {
    if (count_++ == 0 || path_less(path, first_)) first_ = path;
}

void LeftOut::report(std::vector<std::string>& warnings) const {
    if (count_ == 0) return;
    warnings.push_back(
        count_ == 1 ? fmt::format("{}: {} {}", printable(first_), what_, why_)
                    : fmt::format("{} {} (the first: {})", count_of(count_, what_), why_, printable(first_)));
}

Error special_file_error(const std::string& on_disk) {
    return {ExitCode::kFileSystem, printable(on_disk), "a socket, FIFO or device cannot be sent",
            "leave it out with --exclude"};
}

Walk walk_content(const std::filesystem::path& root, const WalkOptions& options) {
    // A link that the user names is what it points to, whatever the policy for links inside.
    std::string path = root.string();
    while (path.size() > 1 && path.ends_with('/')) path.pop_back();
    const struct stat status = status_of(path, true);
    if (S_ISDIR(status.st_mode)) {
        std::set<Identity> ignored;
        for (const auto& file : options.ignore) {
            struct stat other {};
            if (::stat(file.c_str(), &other) == 0) ignored.insert(identity(other));
        }
        return Walker(path, options, std::move(ignored)).run();
    }
    if (!S_ISREG(status.st_mode)) {
        throw Error(ExitCode::kFileSystem, printable(path), "neither a regular file nor a directory",
                    "name a file or a directory");
    }
    if (options.only) {
        throw Error(ExitCode::kUsage, printable(path), "--from-list needs a directory", "name the directory");
    }
    Walk walk;
    walk.single_file = true;
    warn_about_patterns(patterns_to_check(options), walk);
    walk.files.push_back(to_file(root.filename().string(), path, status));
    return walk;
}

bool is_hugging_face_blob(const fs::path& root, const fs::path& link) {
    std::error_code error;
    const fs::path target = fs::canonical(link.parent_path(), error) / fs::read_symlink(link, error);
    const fs::path blobs = target.lexically_normal().parent_path();
    if (blobs.filename() != "blobs" || !fs::is_regular_file(link, error)) return false;
    const std::string snapshots = (blobs.parent_path() / "snapshots" / "").string();
    return (fs::canonical(root, error) / "").string().starts_with(snapshots);
}

void separate_links(Walk& walk, const fs::path& root) {
    std::map<std::string, std::string> targets;
    for (const TreeEntry& entry : walk.tree_entries)
        if (!entry.link.empty()) targets[entry.path] = link_target(entry.path, entry.link);
    if (targets.empty()) return;

    std::vector<FileEntry> files(walk.files.size());
    for (std::size_t i = 0; i < files.size(); ++i) files[i].path = walk.files[i].path;
    PathSet listed = directories_of(files, {});
    for (const FileEntry& file : files) listed.insert(file.path);
    const auto reaches_listed_path = [&](std::string path) {
        constexpr int kMaxLinks = 40;  // as many as Linux follows
        for (int links = 0; links < kMaxLinks && targets.contains(path); ++links) path = targets[path];
        return listed.contains(path);
    };
    const PathSet directories = directories_of(files, walk.tree_entries);
    const auto is_sent = [&](const std::string& path) {
        if (path == "." || directories.contains(path)) return true;
        for (fs::path prefix = path; !prefix.empty(); prefix = prefix.parent_path())
            if (targets.contains(prefix.string())) return true;
        return false;
    };

    LeftOut dangling("symbolic link", "sent without its target, which is left out");
    std::vector<TreeEntry> remaining;
    for (const TreeEntry& entry : walk.tree_entries) {
        const std::string target = entry.link.empty() ? "" : targets[entry.path];
        if (reaches_listed_path(target)) {
            WalkedFile& file = walk.files.emplace_back();
            file.path = entry.path;
            file.on_disk = (root / entry.path).string();
            file.symlink = target;
            if (link_text(entry.path, target) == entry.link) continue;
        } else if (std::error_code error;
                   !target.empty() && !is_sent(target) && fs::exists(root / target, error)) {
            dangling.add(entry.path);
        }
        remaining.push_back(entry);
    }
    walk.tree_entries = std::move(remaining);
    std::sort(walk.files.begin(), walk.files.end(),
              [](const WalkedFile& a, const WalkedFile& b) { return path_less(a.path, b.path); });
    dangling.report(walk.warnings);
}

}  // namespace shoal::manifest
