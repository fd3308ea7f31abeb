#include "client/join/disk_use.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <set>

#include <nlohmann/json.hpp>

#include "client/join/host_record.hpp"
#include "client/join/installed_copy.hpp"
#include "client/receive/staging/staging_folder.hpp"
#include "client/receive/update/directories.hpp"
#include "client/remote/mirror_calls.hpp"
#include "client/remote/torrent_calls.hpp"
#include "client/send/local_copy.hpp"
#include "client/send/user_cache.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/file_lock.hpp"
#include "manifest/path_rules.hpp"

namespace shoal::client::join {

namespace {

namespace fs = std::filesystem;
using nlohmann::json;

bool is_moved_aside(const fs::path& path) {
    std::string_view name = path.native();
    const std::size_t end = name.find_last_not_of("0123456789");
    if (end != std::string_view::npos && name[end] == '.') name = name.substr(0, end);
    return name.ends_with(".extra");
}

void add_moved_aside(const fs::path& directory, std::vector<StoredItem>& items) {
    for (const std::string& name : names_in(directory))
        if (is_moved_aside(name) && std::ranges::count(items, directory / name, &StoredItem::path) == 0)
            items.push_back({"extra", directory / name, 0, "it was moved aside, and may exist nowhere else"});
}

/// Adds the allocated bytes of each item that has no size yet. Those that are needed come first.
void measure(std::vector<StoredItem>& items) {
    std::stable_partition(items.begin(), items.end(),
                          [](const StoredItem& item) { return !item.kept.empty(); });
    std::set<std::pair<dev_t, ino_t>> seen;
    for (StoredItem& item : items) {
        if (item.bytes > 0) continue;
        std::error_code error;
        if (is_regular_file(item.path, error)) item.bytes = file_size(item.path, error);
        for (fs::recursive_directory_iterator
                 entry(item.path, fs::directory_options::skip_permission_denied, error),
             end;
             !error && entry != end; entry.increment(error)) {
            if (item.kind == "releases" && entry.depth() == 0 && is_moved_aside(*entry))
                entry.disable_recursion_pending();
            struct stat status {};
            if (::lstat(entry->path().c_str(), &status) == 0 &&
                (status.st_nlink == 1 || seen.emplace(status.st_dev, status.st_ino).second))
                item.bytes += static_cast<std::uint64_t>(status.st_blocks) * S_BLKSIZE;
        }
        if (::access(item.path.c_str(), R_OK) != 0 && errno == EACCES && !item.kept.empty())
            item.kept += "; run this as root for its size";
    }
}

/// Only `get` and `push` store a manifest there, so the paused downloads of a daemon are left alone.
void add_unfinished(const fs::path& path, std::vector<StoredItem>& items) {
    const auto obstacle = [path](bool remove) -> std::string {
        const std::string name = path.filename();
        StagingFolder staging(path.parent_path(), name.substr(name.find('-') + 1));
        if (!staging.try_lock()) return "its download is running";
        if (staging.has_begun_delivery()) return "it may hold the previous version; repeat its command";
        if (remove) staging.remove();
        return "";
    };
    const std::string name = path.filename();
    struct stat status {};
    if (::lstat(path.c_str(), &status) != 0 || status.st_uid != ::geteuid() ||
        std::ranges::count(items, path, &StoredItem::path) > 0)
        return;
    if (StagingFolder(path.parent_path(), name.substr(name.find('-') + 1)).load_manifest())
        items.push_back(
            {"unfinished", path, 0, obstacle(false), [obstacle] { return obstacle(true).empty(); }});
}

void find_unfinished(const fs::path& directory, int levels, std::vector<StoredItem>& items) {
    add_moved_aside(directory, items);
    std::error_code error;
    for (fs::directory_iterator entry(directory, error), end; !error && entry != end;
         entry.increment(error)) {
        std::error_code unknown;
        if (entry->is_symlink(unknown) || !entry->is_directory(unknown)) continue;
        if (manifest::is_working_directory(entry->path().filename().string()))
            add_unfinished(*entry, items);
        else if (levels > 0 && !is_moved_aside(*entry))
            find_unfinished(*entry, levels - 1, items);
    }
}

void add_programs(std::vector<StoredItem>& items) {
    std::string records;
    for (const HostRecord& host : HostRecord::load_joined(records_directory())) records += host.program;
    for (const InstalledCopy& copy : installed_copies()) {
        const bool is_service = records.contains(copy.path.filename().string());
        items.push_back({"program", copy.path, 0,
                         copy.is_running ? "it is running"
                         : is_service    ? "a host's daemon uses it"
                                         : "",
                         [copy] {
                             delete_all(copy.path);
                             return true;
                         }});
    }
}

void add_caches(std::vector<StoredItem>& items) {
    std::error_code error;
    if (const fs::path hashes = user_cache_directory("hashes"); exists(hashes, error))
        items.push_back(
            {"cache", hashes, 0, "these hashes reveal damage to sources, and expire by themselves"});
    for (const fs::directory_entry& entry :
         fs::directory_iterator(user_cache_directory("downloads"), error)) {
        if (entry.is_symlink() || !entry.path().filename().string().starts_with("shoal-download-") ||
            !exists(entry.path() / "lock"))
            continue;
        const bool is_locked = FileLock(entry.path() / "lock", 0600).state() != FileLock::State::kHeld;
        const char* const obstacle = is_locked                     ? "a command uses it"
                                     : LocalCopy::is_served(entry) ? "a published release is served from it"
                                                                   : "";
        items.push_back({"cache", entry, 0, obstacle, std::bind_front(LocalCopy::try_remove, entry.path())});
    }
}

}  // namespace

std::vector<StoredItem> items_of_daemon(const remote::RpcAddress& daemon) {
    remote::RpcClient client(daemon);
    std::vector<StoredItem> items;
    std::set<fs::path> followed;
    const json channels = client.call("channel-get", json::object()).at("channels");
    for (const json& channel : channels) {
        items.push_back({"releases", channel.at("folder").get<std::string>(), 0,
                         "the daemon follows " + channel.at("name").get<std::string>()});
        followed.insert(items.back().path);
    }
    const json releases = client.call("channel-clean", json::object()).at("releases");
    for (const json& release : releases) {
        const auto remove = [&daemon, release] {
            const json left = remote::RpcClient(daemon)
                                  .call("channel-clean", {{"name", release.at("channel")}, {"delete", "old"}})
                                  .at("releases");
            return std::ranges::none_of(left, [&](const json& one) {
                return one.at("path") == release.at("path") && !one.at("kept").get<std::string>().empty();
            });
        };
        items.push_back({"release", release.at("path").get<std::string>(), 0, release.at("kept"), remove});
    }
    std::set<fs::path> directories = followed;
    for (const remote::TorrentRow& row : remote::find_torrents(client, {})) {
        if (followed.contains(fs::path(row.folder).parent_path())) continue;
        directories.insert(row.folder);
        items.push_back({remote::is_complete(row) ? "download" : "unfinished",
                         fs::path(row.folder) / row.name,
                         static_cast<std::uint64_t>(row.done * static_cast<double>(row.size)),
                         "it is the daemon's torrent " + std::to_string(row.id)});
    }
    for (const fs::path& directory : directories) add_moved_aside(directory, items);
    measure(items);
    try {
        items.push_back({"cache", "", remote::mirror_state(client).size,
                         "it is the mirror's; see 'shoal mirror remove'"});
    } catch (const remote::Refusal&) {  // it has no mirror
    }
    return items;
}

std::vector<StoredItem> items_of_user(const std::vector<fs::path>& directories) {
    constexpr int kLevels = 3;
    std::vector<StoredItem> items;
    add_programs(items);
    add_caches(items);
    for (const fs::path& directory : directories) find_unfinished(fs::canonical(directory), kLevels, items);
    measure(items);
    return items;
}

}  // namespace shoal::client::join
