#include "client/daemon/watch_folder.hpp"

#include <fmt/format.h>
#include <sys/inotify.h>
#include <unistd.h>

#include <array>
#include <climits>
#include <cstring>
#include <exception>

#include "client/metainfo/magnet.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"
#include "common/posix/text_file.hpp"
#include "manifest/ceiling.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::seconds kSettled{2};
constexpr std::size_t kAtOnce = 8;  // whoever waits for the caller's thread gets a turn in between

/// "model.torrent" -> "model.reuse"
std::string reuse_name(const std::string& name) {
    return fs::path(name).stem().string() + ".reuse";
}

/// The one entry of a .magnet or .reuse file.
std::string only_entry(const fs::path& file, std::string_view what) {
    constexpr std::size_t kMaxBytes = 1U << 20U;
    const std::string name = file.filename().string();
    std::string entry;
    for_each_entry(decode_text(read_file(file, kMaxBytes), name), [&](const TextLine& line) {
        if (!entry.empty())
            throw Error(ExitCode::kUsage, fmt::format("{}:{}", name, line.number),
                        fmt::format("the file has more than one {}", what), "use a separate file for each");
        entry = listed_path(line, file.parent_path());
    });
    if (entry.empty()) throw Error(ExitCode::kUsage, name, fmt::format("the file has no {}", what));
    return entry;
}

std::string watched_content(const fs::path& file) {
    if (file.extension() != ".magnet") return read_file(file, manifest::kMaxManifestBytes);
    const std::string entry = only_entry(file, "magnet link");
    const std::string link = client::as_magnet(entry);
    return link.empty() ? entry : link;
}

void write_reason(const fs::path& folder, const std::string& name, const std::string& reason) {
    std::error_code error;
    fs::create_directories(folder, error);
    if (error) throw file_error((folder / name).string(), error.value());
    write_file_atomically(folder / (name + ".reason.txt"), reason + "\n", Overwrite::kYes);
}

}  // namespace

WatchFolder::WatchFolder(fs::path folder) : folder_(std::move(folder)) {
    make_directories(folder_);
    FileDescriptor notices(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
    if (notices.get() < 0) return;
    constexpr std::uint32_t kEvents = IN_CLOSE_WRITE | IN_MOVED_TO | IN_ONLYDIR;
    if (::inotify_add_watch(notices.get(), folder_.c_str(), kEvents) >= 0)
        inotify_ = std::move(notices);
    else if (errno != ENOSPC && errno != ENOMEM)  // out of watches: the scans find the files later
        throw file_error(folder_.string(), errno);
}

bool WatchFolder::candidate(const std::string& name) const {
    if (name.empty() || name.front() == '.') return false;
    if (!name.ends_with(".torrent") && !name.ends_with(".magnet")) return false;
    std::error_code error;
    // Not through a link: whoever may write here must not make us read what only we may read.
    if (fs::symlink_status(folder_ / name, error).type() != fs::file_type::regular) return false;
    const auto stuck = stuck_.find(name);
    return stuck == stuck_.end() || stuck->second != fs::last_write_time(folder_ / name, error);
}

std::vector<WatchResult> WatchFolder::take_noticed(const Take& take) {
    alignas(inotify_event) std::array<char, 16 * (sizeof(inotify_event) + NAME_MAX + 1)> buffer{};
    while (inotify_.get() >= 0) {
        const ssize_t size = ::read(inotify_.get(), buffer.data(), buffer.size());
        if (size <= 0) break;
        for (std::size_t at = 0; at < static_cast<std::size_t>(size);) {
            inotify_event event{};
            std::memcpy(&event, buffer.data() + at, sizeof event);
            const std::string name = event.len > 0 ? buffer.data() + at + sizeof event : "";
            // Browsers make an empty file first and put the download in its place: another notice.
            std::error_code error;
            if (!name.empty() && fs::file_size(folder_ / name, error) != 0) pending_.insert(name);
            at += sizeof event + event.len;
        }
    }
    return take_pending(take);
}

std::vector<WatchResult> WatchFolder::take_pending(const Take& take) {
    std::vector<WatchResult> results;
    while (!pending_.empty() && results.size() < kAtOnce) {
        const std::string name = *pending_.begin();
        pending_.erase(pending_.begin());
        if (candidate(name)) results.push_back(take_one(name, take));
    }
    return results;
}

std::vector<WatchResult> WatchFolder::take_settled(SystemTime now, const Take& take) {
    for (const std::string& name : list_directory(folder_)) {
        std::error_code gone;
        if (candidate(name) && fs::last_write_time(folder_ / name, gone) + kSettled <= now && !gone)
            pending_.insert(name);
    }
    return take_pending(take);
}

WatchResult WatchFolder::take_one(const std::string& name, const Take& take) {
    WatchResult result{name, {}, {}};
    try {
        take(name, watched_content(folder_ / name));
    } catch (const std::exception& error) {
        result.refused = error.what();
    }
    try {
        const char* const where = result.refused.empty() ? "added" : "refused";
        // The reason first: nobody looks at a file again once it is put away, also not after a kill.
        if (!result.refused.empty()) write_reason(folder_ / where, name, result.refused);
        const std::string reuse = reuse_name(name);
        std::error_code ignored;
        if (fs::symlink_status(folder_ / reuse, ignored).type() == fs::file_type::regular)
            put_away(reuse, where);
        put_away(name, where);
    } catch (const Error& error) {
        result.not_moved = error.what();
        std::error_code ignored;
        stuck_[name] = fs::last_write_time(folder_ / name, ignored);
    }
    return result;
}

std::string WatchFolder::older_version(const std::string& name) const {
    const fs::path path = reuse_name(name);
    std::error_code error;
    if (fs::symlink_status(folder_ / path, error).type() != fs::file_type::regular) return {};
    std::string older = only_entry(folder_ / path, "path");
    if (!fs::path(older).is_absolute())
        throw Error(ExitCode::kUsage, path.string(), "does not contain an absolute path");
    return older;
}

void WatchFolder::put_away(const std::string& name, const std::string& folder) {
    const fs::path target = folder_ / folder;
    std::error_code error;
    fs::create_directories(target, error);
    if (!error) fs::rename(folder_ / name, target / name, error);
    if (error) throw file_error((target / name).string(), error.value());
}

}  // namespace shoal::daemon
