#include "client/channels/follow/release_marker.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <exception>
#include <nlohmann/json.hpp>

#include "client/channels/follow/follow_record.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/hex.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/text.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

fs::path marker_path(const fs::path& channel_folder, std::string_view folder) {
    return channel_folder / fmt::format(".release-{}", folder);
}

/// Inode numbers are reused, so the creation time is part of it where the file system has one. Empty: `path`
/// is no directory.
std::string directory_stamp(const fs::path& path) {
    struct statx info {};
    if (::statx(AT_FDCWD, path.c_str(), AT_SYMLINK_NOFOLLOW, STATX_TYPE | STATX_INO | STATX_BTIME, &info) !=
            0 ||
        !S_ISDIR(info.stx_mode))
        return {};
    if ((info.stx_mask & STATX_BTIME) == 0) info.stx_btime = {};
    return fmt::format("{} {}.{:09}", info.stx_ino, info.stx_btime.tv_sec, info.stx_btime.tv_nsec);
}

std::vector<std::string> root_key_texts(const channel::Root& root) {
    std::vector<std::string> keys;
    for (const channel::PublicKey& key : root.root_keys) keys.push_back(hex(channel::view(key.key)));
    return keys;
}

/// Names are not unique, and the keys of a channel may have changed since: one common root key is enough.
bool is_of_channel(const nlohmann::json& marker, const channel::Root& root) {
    const auto theirs = marker.at("root_keys").get<std::vector<std::string>>();
    const std::vector<std::string> ours = root_key_texts(root);
    return marker.at("channel") == root.name &&
           std::find_first_of(ours.begin(), ours.end(), theirs.begin(), theirs.end()) != ours.end();
}

bool holds_only_content(const fs::path& channel_folder, const LocalRelease& release) {
    return std::all_of(fs::directory_iterator(channel_folder / release.folder), fs::directory_iterator(),
                       [&](const fs::directory_entry& entry) {
                           const std::string name = entry.path().filename();
                           return name.starts_with(".shoal-") || name == release.parts_file() ||
                                  release.root == release.folder + "/" + name;
                       });
}

}  // namespace

void write_marker(const fs::path& channel_folder, const channel::Root& root, const LocalRelease& release) {
    const nlohmann::json marker{{"channel", root.name},
                                {"root_keys", root_key_texts(root)},
                                {"directory", directory_stamp(channel_folder / release.folder)},
                                {"release", release_json(release)}};
    const std::string text = dump_json_exactly(marker) + "\n";
    const fs::path path = marker_path(channel_folder, release.folder);
    remove_marker(channel_folder, release.folder);
    FileDescriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
    const ssize_t written = file.get() < 0 ? -1 : ::write(file.get(), text.data(), text.size());
    if (written != static_cast<ssize_t>(text.size()))
        throw file_error(path.string(), written < 0 ? errno : ENOSPC);
    close_written(file, path);
}

void remove_marker(const fs::path& channel_folder, std::string_view folder) {
    ::unlink(marker_path(channel_folder, folder).c_str());
}

std::optional<LocalRelease> read_marker(const fs::path& channel_folder, const channel::Root& root,
                                        const std::string& folder) {
    constexpr std::size_t kMostMarkerBytes = 1U << 20;
    try {
        const fs::path path = marker_path(channel_folder, folder);
        if (!fs::is_regular_file(fs::symlink_status(path))) return std::nullopt;
        const nlohmann::json marker = parse_json(read_file(path, kMostMarkerBytes));
        LocalRelease release = release_from(marker.at("release"));
        const std::string stamp = directory_stamp(channel_folder / folder);
        if (stamp.empty() || marker.at("directory") != stamp || release.folder != folder ||
            !is_of_channel(marker, root) || !holds_only_content(channel_folder, release))
            return std::nullopt;
        const bool inside = release.root.empty() || (fs::path(release.root).parent_path() == folder &&
                                                     fs::path(release.root).filename() != "..");
        if (inside) return release;
    } catch (const std::exception&) {
        return std::nullopt;  // a marker that cannot be read proves nothing
    }
    return std::nullopt;
}

std::vector<std::string> numbered_folders(const fs::path& channel_folder) {
    std::vector<std::string> names;
    for (const std::string& name : names_in(channel_folder))
        if (parse_number<std::uint64_t>(name.substr(0, name.find('-'))) &&
            !directory_stamp(channel_folder / name).empty())
            names.push_back(name);
    return names;
}

}  // namespace shoal::daemon
