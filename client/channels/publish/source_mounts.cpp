#include "client/channels/publish/source_mounts.hpp"

#include <fmt/format.h>
#include <sys/statvfs.h>

#include <fstream>
#include <iomanip>
#include <sstream>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/send/source_record.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/mount_table.hpp"
#include "common/text/printable.hpp"

namespace shoal::client {
namespace {

constexpr std::string_view kMountsTitle = "shoal mounts 1";

/// All directories here end with a slash, so that a prefix is an ancestor.
std::map<std::string, std::string> file_systems_of(const std::string& root) {
    std::map<std::string, std::string> found{{root, ""}};
    std::size_t longest = 0;
    for (const Mount& mount : mount_table()) {
        const std::string point = (std::filesystem::path(mount.point) / "").string();
        const bool holds_root = root.starts_with(point) && point.size() >= longest;
        if (holds_root) longest = point.size();
        if (holds_root || point.starts_with(root))
            found[holds_root ? root : point] = fmt::format("{} {}", mount.type, point);
    }
    for (auto& [directory, identifier] : found)
        if (struct statvfs info{}; ::statvfs(directory.c_str(), &info) == 0)
            identifier += fmt::format(" {:x}", info.f_fsid);
    return found;
}

bool has_most_files(const std::string& root, const std::string& directory,
                    const manifest::Manifest& release) {
    std::size_t present = 0;
    std::size_t missing = 0;
    for (const manifest::FileEntry& file : release.files) {
        const std::string path = root + file.path;
        if (file.pad || !file.symlink.empty() || !path.starts_with(directory)) continue;
        const auto stamp = source_stamp(path);
        ++(stamp && stamp->size == file.size ? present : missing);
    }
    return missing == 0 || present > missing;
}

}  // namespace

SourceMounts::SourceMounts(std::filesystem::path file, Warn warn)
    : file_(std::move(file)), warn_(std::move(warn)) {
    std::ifstream in(file_);
    std::string title;
    stored_ = std::getline(in, title) && title == kMountsTitle;
    for (std::string directory, identifier;
         stored_ && in >> std::quoted(directory) >> std::quoted(identifier);)
        known_[directory] = identifier;
}

void SourceMounts::require_present(const std::filesystem::path& root, const LastRelease& last_release) {
    const std::string top = (root / "").string();
    auto found = file_systems_of(top);
    if (found == known_) return;
    const auto require_same = [&](const auto& these, const auto& others) {
        for (const auto& [directory, identifier] : these) {
            if (others.contains(directory) && others.at(directory) == identifier) continue;
            const manifest::Manifest* release = last_release();
            if (release != nullptr && has_most_files(top, directory, *release)) continue;
            throw Error(ExitCode::kFileSystem, printable(directory),
                        "its file system was unmounted or replaced, so nothing is published",
                        fmt::format("mount it again, or {} to publish what is there now",
                                    stored_ ? "delete " + std::filesystem::absolute(file_).string()
                                            : "restart this command"));
        }
    };
    // The record may be that of another directory, and the operator deletes it to accept a change.
    if (!known_.empty() && known_.begin()->first == top && (!stored_ || is_there(file_))) {
        require_same(known_, found);
        require_same(found, known_);
    }
    known_ = std::move(found);
    std::ostringstream out;
    out << kMountsTitle << '\n';
    for (const auto& [directory, identifier] : known_)
        out << std::quoted(directory) << ' ' << std::quoted(identifier) << '\n';
    try {
        write_file_atomically(file_, out.str(), Overwrite::kYes);
        stored_ = true;
    } catch (const Error& failure) {
        stored_ = is_there(file_);
        warn_(
            fmt::format("{}: a disk that is missing at the next start will not be noticed", failure.what()));
    }
}

}  // namespace shoal::client
