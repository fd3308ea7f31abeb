#include "client/daemon/state/state_files.hpp"

#include <algorithm>
#include <exception>
#include <system_error>
#include <utility>
#include <vector>

#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"
#include "common/text/text.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMostRecordBytes = 256u << 20;

/// Files of torrents, by what they end in.
std::vector<std::pair<TorrentNumber, fs::path>> files_of(const fs::path& folder, std::string_view extension) {
    std::vector<std::pair<TorrentNumber, fs::path>> files;
    std::error_code error;
    for (const fs::path name : names_in(folder / "torrents", error)) {
        const auto number = parse_number<TorrentNumber>(name.stem().string()).value_or(0);
        if (number > 0 && number <= kMaxTorrentNumber && name.extension() == extension)
            files.emplace_back(number, folder / "torrents" / name);
    }
    if (error && error != std::errc::no_such_file_or_directory)
        throw file_error((folder / "torrents").string(), error.value());
    std::sort(files.begin(), files.end());
    return files;
}

bool is_missing(const fs::path& path) {
    std::error_code error;
    return fs::symlink_status(path, error).type() == fs::file_type::not_found;
}

/// What `read` makes of the file; nothing where there is none, or where that fails and the file is set aside.
template <typename Read>
auto read_or_set_aside(const fs::path& path, const Read& read)
    -> std::optional<decltype(read(std::string()))> {
    if (is_missing(path)) return std::nullopt;
    try {
        if (!fs::is_regular_file(path))
            throw Error(ExitCode::kFileSystem, path.string(), "is not a regular file");
        return read(read_file(path, kMostRecordBytes));
    } catch (const std::exception& failure) {
        std::error_code error;
        fs::rename(path, path.string() + ".damaged", error);
        // On a disk that takes no change it stays, and is ignored.
        log::error("state file set aside", {{"file", path.string()},
                                            {"why", failure.what()},
                                            {"now", error ? error.message() : path.string() + ".damaged"}});
        return std::nullopt;
    }
}

}  // namespace

void for_each_torrent_file(const fs::path& folder, const TakeTorrentFiles& take) {
    for (const auto& [number, path] : files_of(folder, ".json")) {
        auto record = read_or_set_aside(path, read_record);
        if (!record) continue;
        record->number = number;
        const fs::path manifest = fs::path(path).replace_extension(".torrent");
        take(*record, read_or_set_aside(manifest, [](std::string bytes) { return bytes; }));
    }
}

std::optional<SessionRecord> read_session_file(const fs::path& folder) {
    return read_or_set_aside(folder / "session.json", read_session_record);
}

void remove_state_files(const fs::path& folder) {
    std::error_code ignored;  // what stays is taken in again, and is older than the store by then
    fs::remove(folder / "session.json", ignored);
    // The manifest first: without its record it would be taken for one that was never finished.
    for (const auto& [number, path] : files_of(folder, ".torrent")) {
        const std::string record = fs::path(path).replace_extension(".json").string();
        if (is_missing(record + ".damaged")) fs::remove(path, ignored);
    }
    const auto records = files_of(folder, ".json");
    for (const auto& [number, path] : records) fs::remove(path, ignored);
    // A torrent that somebody removes next must not come back with its file.
    if (!records.empty()) sync_folder(folder / "torrents");
}

}  // namespace shoal::daemon
