#include "manifest/tree.hpp"

#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>
#include <utility>

#include "common/posix/for_each_index.hpp"
#include "common/text/printable.hpp"
#include "manifest/path_rules.hpp"

namespace shoal::manifest {
namespace {

namespace fs = std::filesystem;

FileDifference difference_at(std::string path, FileState state, std::string detail = {}) {
    return {std::move(path), state, std::move(detail), {}};
}

FileDifference stat_failure(const std::string& path, int error_number) {
    if (error_number == ENOENT || error_number == ENOTDIR) return difference_at(path, FileState::kMissing);
    return difference_at(path, FileState::kUnreadable, std::generic_category().message(error_number));
}

/// Fills `status` unless the file is missing.
std::optional<FileDifference> stat_file(const FileEntry& file, const std::string& on_disk, bool follow,
                                        struct stat& status) {
    if ((follow ? ::stat(on_disk.c_str(), &status) : ::lstat(on_disk.c_str(), &status)) != 0)
        return stat_failure(file.path, errno);
    if (!S_ISREG(status.st_mode))
        return difference_at(file.path, FileState::kUnreadable, "not a regular file");
    if (static_cast<std::uint64_t>(status.st_size) != file.size)
        return difference_at(file.path, FileState::kWrongSize,
                             fmt::format("is {} bytes, should be {}", status.st_size, file.size));
    static const uid_t user = ::geteuid();
    const bool owner_reads = status.st_uid == user && (status.st_mode & S_IRUSR) != 0;
    if (!owner_reads && ::access(on_disk.c_str(), R_OK) != 0) return stat_failure(file.path, errno);
    return std::nullopt;
}

class TreeComparison {
  public:
    TreeComparison(const Manifest& manifest, fs::path root, Match match)
        : manifest_(manifest), root_(std::move(root)), match_(match) {
        // A manifest without any executable file may have been made without recording the bit.
        all_modes_count_ =
            match >= Match::kListed || std::any_of(manifest.files.begin(), manifest.files.end(),
                                                   [](const FileEntry& file) { return file.executable; });
    }

    std::vector<FileDifference> run() {
        PathSet exact_links;
        for (const TreeEntry& entry : manifest_.tree_entries) exact_links.insert(entry.path);
        std::vector<std::uint8_t> settled(manifest_.files.size());
        for_each_index(settled.size(), [&](std::size_t at) {
            const FileEntry& file = manifest_.files[at];
            settled[at] = file.pad || (match_ == Match::kBytes && file.size == 0) ||
                          (file.symlink.empty() && !check_file(file));
        });
        for (std::size_t at = 0; const FileEntry& file : manifest_.files) {
            if (settled[at++] != 0) continue;
            if (file.symlink.empty()) {
                if (auto difference = check_file(file)) found_.push_back(std::move(*difference));
            } else if (!exact_links.contains(file.path)) {
                check_link(file.path, link_text(file.path, file.symlink), match_ >= Match::kListed);
            }
        }
        if (match_ == Match::kBytes) return std::move(found_);
        for (const TreeEntry& entry : manifest_.tree_entries)
            entry.link.empty() ? check_directory(entry.path) : check_link(entry.path, entry.link, true);
        if (match_ == Match::kExact) {
            for (std::string& path : extra_paths(manifest_, root_))
                found_.push_back(difference_at(std::move(path), FileState::kExtra));
        }
        return std::move(found_);
    }

  private:
    [[nodiscard]] std::optional<FileDifference> check_file(const FileEntry& file) const {
        const std::string on_disk = manifest_.single_file ? root_.native() : prefix_ + file.path;
        const bool follow = match_ < Match::kListed || manifest_.single_file;
        struct stat status {};
        if (auto difference = stat_file(file, on_disk, follow, status)) return difference;
        const bool executable = (status.st_mode & S_IXUSR) != 0;
        if (match_ == Match::kBytes || executable == file.executable) return std::nullopt;
        if ((file.executable || all_modes_count_) && stores_modes(on_disk))
            return difference_at(file.path, FileState::kWrongMode,
                                 executable ? "should not be executable" : "should be executable");
        return std::nullopt;
    }

    /// @param exact  if false, another text with the same target matches too
    void check_link(const std::string& path, const std::string& text, bool exact) {
        std::error_code error;
        const std::string actual = fs::read_symlink(root_ / path, error).string();
        if (error && error != std::errc::invalid_argument)
            return found_.push_back(stat_failure(path, error.value()));
        if (actual == text || (!error && !exact && link_target(path, actual) == link_target(path, text)))
            return;
        found_.push_back(
            difference_at(path, FileState::kDiffers,
                          "should be a symbolic link to " + (exact ? text : link_target(path, text))));
    }

    void check_directory(const std::string& path) {
        struct stat status {};
        if (::stat((root_ / path).c_str(), &status) != 0) return found_.push_back(stat_failure(path, errno));
        if (!S_ISDIR(status.st_mode))
            found_.push_back(difference_at(path, FileState::kDiffers, "should be a directory"));
    }

    const Manifest& manifest_;
    fs::path root_;
    std::string prefix_ = root_ / "";  ///< joining paths would cost as much as the stat of each file
    Match match_;
    bool all_modes_count_;
    std::vector<FileDifference> found_;
};

}  // namespace

bool stores_modes(const fs::path& path) {
    constexpr std::uint32_t kNtfs = 0x5346544e;
    constexpr std::uint32_t kNtfs3 = 0x7366746e;
    constexpr std::array<std::uint32_t, 8> kWithoutModes{MSDOS_SUPER_MAGIC,
                                                         EXFAT_SUPER_MAGIC,
                                                         CIFS_SUPER_MAGIC,
                                                         SMB2_SUPER_MAGIC,
                                                         FUSE_SUPER_MAGIC,
                                                         V9FS_MAGIC,
                                                         kNtfs,
                                                         kNtfs3};
    struct statfs info {};
    return ::statfs(path.c_str(), &info) != 0 || std::count(kWithoutModes.begin(), kWithoutModes.end(),
                                                            static_cast<std::uint32_t>(info.f_type)) == 0;
}

std::string describe(const FileDifference& difference) {
    const std::string path = printable(difference.path);
    if (difference.state == FileState::kMissing) return path + " is missing";
    if (difference.state == FileState::kExtra) return path + " is not in the manifest";
    if (difference.state == FileState::kUnreadable)
        return fmt::format("{} cannot be read ({})", path, difference.detail);
    return fmt::format("{} {}", path,
                       difference.detail.empty() ? "has different content" : printable(difference.detail));
}

PathSet directories_of(const std::vector<FileEntry>& files, const std::vector<TreeEntry>& entries) {
    PathSet directories;
    const auto add_parents = [&](std::string_view path) {
        for (std::size_t slash = path.rfind('/'); slash != std::string_view::npos; slash = path.rfind('/')) {
            path = path.substr(0, slash);
            if (!directories.insert(path).second) return;
        }
    };
    for (const FileEntry& file : files)
        if (!file.pad) add_parents(file.path);
    for (const TreeEntry& entry : entries) {
        add_parents(entry.path);
        if (entry.link.empty()) directories.insert(entry.path);
    }
    return directories;
}

std::optional<FileDifference> compare_file(const FileEntry& file, const fs::path& on_disk) {
    struct stat status {};
    return stat_file(file, on_disk, true, status);
}

std::vector<FileDifference> compare_tree(const Manifest& manifest, const fs::path& root, Match match) {
    return TreeComparison(manifest, root, match).run();
}

std::vector<std::string> extra_paths(const Manifest& manifest, const fs::path& root) {
    if (manifest.single_file) return {};
    const PathSet directories = directories_of(manifest.files, manifest.tree_entries);
    PathSet leaves(manifest.files.size());
    for (const FileEntry& file : manifest.files)
        if (!file.pad) leaves.insert(file.path);
    for (const TreeEntry& entry : manifest.tree_entries)
        if (!entry.link.empty()) leaves.insert(entry.path);

    std::vector<std::string> extra;
    std::vector<std::string> prefixes{""};
    while (!prefixes.empty()) {
        const std::string prefix = std::move(prefixes.back());
        prefixes.pop_back();
        std::error_code error;
        for (fs::directory_iterator entry(root / prefix, error), end; !error && entry != end;
             entry.increment(error)) {
            std::string path = prefix + entry->path().filename().string();
            std::error_code gone;
            if (directories.contains(path) && !entry->is_symlink(gone) && entry->is_directory(gone)) {
                prefixes.push_back(path + "/");
            } else if (!leaves.contains(path)) {
                extra.push_back(std::move(path));
            }
        }
    }
    std::sort(extra.begin(), extra.end(), path_less);
    return extra;
}

}  // namespace shoal::manifest
