#include "client/send/source_mounts.hpp"

#include <fmt/format.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <fstream>
#include <iomanip>
#include <optional>
#include <sstream>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/private_directory.hpp"
#include "client/send/user_cache.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/mount_table.hpp"
#include "common/text/printable.hpp"

namespace shoal::client {
namespace {

// Pairs of quoted strings follow: a relative mount point and a sample, or a directory and its identifier.
constexpr std::string_view kPushMountsTitle = "shoal push mounts 1";
constexpr std::string_view kChannelMountsTitle = "shoal mounts 1";

}  // namespace

SourceMounts::SourceMounts(const manifest::CreateOptions& source)
    : SourceMounts(source, {user_cache_file("mounts", source.content), false, {}, {}}) {}

SourceMounts::SourceMounts(const manifest::CreateOptions& source, Channel channel)
    : source_(source), channel_(std::move(channel)) {
    std::ifstream in(channel_.record);
    std::string title;
    stored_ = std::getline(in, title) && title == (is_push() ? kPushMountsTitle : kChannelMountsTitle);
    for (std::string key, value; stored_ && in >> std::quoted(key) >> std::quoted(value);) {
        FileSystem& known = known_[source_.content / key / ""];
        known.mounted = is_push() || value.contains(' ' + key);
        (is_push() ? known.samples.emplace_back() : known.identifier) = value;
    }
}

SourceMounts::Record SourceMounts::present() const {
    const std::string root = top();
    Record found{{root, {}}};
    std::size_t longest = 0;
    for (const Mount& mount : mounts_around(root)) {
        const std::string point = std::filesystem::path(mount.point) / "";
        const bool holds_root = root.starts_with(point) && point.size() >= longest;
        if (mount.type == "autofs" || (!holds_root && !point.starts_with(root))) continue;
        if (holds_root) longest = point.size();
        found[holds_root ? root : point] = {point.starts_with(root),
                                            is_push() ? "" : fmt::format("{} {}", mount.type, point)};
    }
    for (auto& [directory, file_system] : found)
        if (struct statvfs info{}; !is_push() && ::statvfs(directory.c_str(), &info) == 0)
            file_system.identifier += fmt::format(" {:x}", info.f_fsid);
    return found;
}

bool SourceMounts::has_most_files(const std::string& directory, const FileSystem& known) const {
    const manifest::PathFilter filter = manifest::walk_options(source_).filter;
    const std::string root = top();
    std::size_t present = 0;
    std::size_t missing = 0;
    const auto count = [&](const std::string& file, std::optional<std::uint64_t> size) {
        const std::string path = root + file;
        if (!path.starts_with(directory) || !filter.reaches_file(file)) return;
        std::error_code error;
        ++((size ? std::filesystem::file_size(path, error) == *size : is_there(path)) ? present : missing);
    };
    for (const std::string& file : known.samples) count(file, std::nullopt);
    if (!is_push()) {
        const manifest::Manifest* const release = channel_.last_release();
        if (release == nullptr) return false;
        for (const manifest::FileEntry& file : release->files)
            if (!file.pad && file.symlink.empty()) count(file.path, file.size);
    }
    return missing == 0 || present > missing;
}

void SourceMounts::require_present() {
    found_ = present();
    // A channel's record may be that of another source, and the operator deletes it to accept a change.
    if (!is_push() && (known_.empty() || known_.begin()->first != top())) return;
    if (stored_ && !is_there(channel_.record)) return;
    Record before = known_;
    Record now = found_;
    for (const auto& entry : known_) now.try_emplace(entry.first);
    for (const auto& [directory, found] : now) {
        const FileSystem& known = before[directory];
        const bool changed =
            channel_.watching ? known.identifier != found.identifier : known.mounted && !found.mounted;
        if (!changed || has_most_files(directory, known)) continue;
        if (is_push())
            throw Error(ExitCode::kFileSystem, printable(directory.substr(0, directory.size() - 1)),
                        "its file system was unmounted since the last push, so nothing is pushed",
                        "mount it again, or add --delete to delete its files from the hosts");
        throw Error(ExitCode::kFileSystem, printable(directory),
                    "its file system was unmounted or replaced, so nothing is published",
                    fmt::format("mount it again, or {} to publish what is there now",
                                stored_ ? "delete " + std::filesystem::absolute(channel_.record).string()
                                        : "restart this command"));
    }
}

void SourceMounts::save(const manifest::Walk& walk) {
    constexpr std::size_t kMaxSamples = 16;
    const std::string root = top();
    Record next = found_.empty() ? present() : std::exchange(found_, {});
    const bool has_mounts = next.size() > 1 || next[root].mounted;
    if (!has_mounts && !channel_.watching && known_.empty()) return;
    if (is_push()) {
        for (std::size_t at = 0; has_mounts && !walk.single_file && at < walk.files.size(); ++at) {
            std::string directory = root + walk.files[at].path;
            while (!next.contains(directory))
                directory.resize(directory.rfind('/', directory.size() - 2) + 1);
            if (FileSystem& mount = next[directory]; mount.mounted && mount.samples.size() < kMaxSamples)
                mount.samples.push_back(walk.files[at].path);
        }
        std::erase_if(next, [](const auto& entry) { return entry.second.samples.empty(); });
        // The hosts keep excluded files, which a later push may select again.
        const auto selected =
            std::bind_front(&manifest::PathFilter::reaches_file, manifest::walk_options(source_).filter);
        for (const auto& entry : known_)
            if (std::ranges::none_of(entry.second.samples, selected)) next.insert(entry);
    }
    if (next == known_ || channel_.record.empty()) return;
    known_ = std::move(next);
    std::ostringstream out;
    out << (is_push() ? kPushMountsTitle : kChannelMountsTitle) << '\n';
    for (const auto& [directory, known] : known_) {
        if (!is_push()) out << std::quoted(directory) << ' ' << std::quoted(known.identifier) << '\n';
        const std::string point = directory.substr(root.size(), directory.size() - root.size() - 1);
        for (const std::string& file : known.samples)
            out << std::quoted(point) << ' ' << std::quoted(file) << '\n';
    }
    try {
        if (is_push()) make_private_directory(channel_.record.parent_path());
        write_file_atomically(channel_.record, out.str(), Overwrite::kYes);
        stored_ = true;
    } catch (const Error& failure) {
        stored_ = is_there(channel_.record);
        if (!is_push())
            channel_.warn(fmt::format("{}: a disk that is missing at the next start will not be noticed",
                                      failure.what()));
    }
}

}  // namespace shoal::client
