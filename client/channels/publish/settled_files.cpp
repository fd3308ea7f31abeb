#include "client/channels/publish/settled_files.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>
#include <tuple>

#include "client/channels/publish/playlist.hpp"
#include "common/base/error.hpp"
#include "common/base/time_of_day.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/printable.hpp"
#include "manifest/open_writers.hpp"
#include "manifest/path_rules.hpp"
#include "sources/local_source.hpp"

namespace shoal::client {
namespace {

constexpr std::size_t kMaxCapturedFile = 1 << 20;
constexpr std::size_t kMaxPlaylist = 16 << 20;
constexpr std::size_t kMaxCapturedTotal = 64 << 20;
constexpr std::size_t kMaxSettledVersions = 8;  // of a playlist that waits for a segment
/// Lets a recursive deletion finish, and a file that is deleted and created again keep its place.
constexpr std::chrono::milliseconds kDeletionDelay{250};

bool begins_with_text(const std::string& path) {
    std::array<char, 512> start{};
    std::ifstream file(path, std::ios::binary);
    file.read(start.data(), start.size());
    return std::none_of(start.begin(), start.begin() + file.gcount(),
                        [](unsigned char byte) { return byte < '\a'; });
}

}  // namespace

std::string SettledSelection::summary() const {
    std::string text;
    for (const manifest::WalkedFile& file : walk.files)
        text += fmt::format("{}\n{} {}\n", file.path, file.size, file.version);
    for (const manifest::TreeEntry& entry : walk.tree_entries) text += entry.path + "/\n" + entry.link + "\n";
    return text;
}

bool in_unreadable_directory(const std::filesystem::path& root, const std::string& path) {
    for (std::filesystem::path above = path; !above.empty(); above = above.parent_path())
        if (::access((root / above / "").c_str(), R_OK | X_OK) != 0 && errno == EACCES) return true;
    return false;
}

SettledFiles::SettledFiles(const SettleOptions& options, SourceCheck check, Warn warn)
    : options_(options), check_(std::move(check)), warn_(std::move(warn)) {}

manifest::WalkedFile SettledFiles::file_at(const std::string& path, const FileStamp& stamp) const {
    manifest::WalkedFile file;
    file.path = path;
    file.on_disk = root_.string() + "/" + path;
    std::tie(file.size, file.inode, file.modified, file.changed) =
        std::tie(stamp.size, stamp.inode, stamp.modified_ns, stamp.changed_ns);
    file.version = sources::local_version(file);
    return file;
}

bool SettledFiles::may_publish(const manifest::WalkedFile& file) const {
    try {
        if (::access(file.on_disk.c_str(), R_OK) != 0) throw file_error(printable(file.on_disk), errno);
        check_.refuse_secret(file);
        return true;
    } catch (const Error& failure) {
        if (failure.error_number() != ENOENT) warn_(fmt::format("not published: {}", failure.what()));
        return false;
    }
}

bool SettledFiles::observe(const std::filesystem::path& root, const manifest::Walk& walk,
                           Clock::time_point now) {
    root_ = root;
    if (!started_) started_ = now;
    std::map<std::string, State> found;
    const auto add = [&](const std::string& path, State state) {
        for (std::size_t end = path.find('/'); end != std::string::npos; end = path.find('/', end + 1))
            found[path.substr(0, end)].kind = Kind::kDirectory;
        found[path] = std::move(state);
    };
    for (const manifest::WalkedFile& file : walk.files) {
        if (!file.symlink.empty())
            add(file.path, {Kind::kLink, {}, manifest::link_text(file.path, file.symlink)});
        else if (const auto stamp = source_stamp(file.on_disk))
            add(file.path, {Kind::kFile, *stamp});
    }
    for (const manifest::TreeEntry& entry : walk.tree_entries)
        add(entry.path, {entry.link.empty() ? Kind::kDirectory : Kind::kLink, {}, entry.link});
    for (auto& [path, entry] : entries_) {
        if (found.contains(path)) continue;
        if (!in_unreadable_directory(root, path))
            found[path] = {};
        else if (entry.versions.back().state.kind == Kind::kFile)
            entry.versions = {{entry.versions.back().state, Phase::kRefused}};
    }
    bool names_changed = false;
    for (auto& [path, state] : found) {
        Entry& entry = entries_[path];
        if (entry.versions.empty() || entry.versions.back().state != state) {
            names_changed = record_change(path, entry, std::move(state), now) || names_changed;
        } else if (Version& current = entry.versions.back();
                   current.phase == Phase::kRefused && now >= current.due) {
            current.due = now + options_.time;
            if (may_publish(file_at(path, state.stamp))) current.phase = Phase::kOpen;
        }
    }
    postpone_deletions(now);
    check_writers(now);
    return names_changed;
}

bool SettledFiles::record_change(const std::string& path, Entry& entry, State state, Clock::time_point now) {
    const bool is_file = state.kind == Kind::kFile;
    const bool deleted = state.kind == Kind::kAbsent;
    if (entry.versions.empty() || entry.versions.back().phase == Phase::kSettled || deleted)
        entry.unsettled_since = now;
    bool written = false;
    if (!entry.versions.empty()) {
        const Version& old = entry.versions.back();
        const bool was_file = old.state.kind == Kind::kFile;
        entry.replaced = is_file && was_file && old.state.stamp.inode != state.stamp.inode;
        written = is_file && was_file && !entry.replaced &&
                  (old.state.stamp.modified_ns != state.stamp.modified_ns ||
                   old.state.stamp.size != state.stamp.size);
        entry.is_mutable = entry.is_mutable || (written && old.phase == Phase::kSettled);
        // A write shows that the file was not complete, except that playlists are also rewritten in place.
        const bool complete = old.bytes && (!written || (is_playlist_name(path) && !old.segments.empty()));
        const bool usable = was_file ? complete && old.phase != Phase::kOpen && old.phase != Phase::kRefused
                                     : old.state.kind != Kind::kAbsent;
        if (!usable && was_file && !written && old.phase == Phase::kSettling)
            superseded_since_ = std::min(superseded_since_, old.since);
        if (!usable || (deleted && !was_file && old.phase != Phase::kSettled)) entry.versions.pop_back();
    }
    // A captured version gets its permissions from the current file, so it needs one.
    if (!is_file)
        std::erase_if(entry.versions, [](const Version& version) { return version.bytes != nullptr; });
    const auto wait = deleted && !options_.all ? std::min(options_.time, kDeletionDelay) : options_.time;
    entry.versions.push_back({std::move(state), is_file ? Phase::kOpen : Phase::kSettling, now, now + wait});
    return !written;
}

/// A deletion that waited for a file which was then renamed or replaced waits for its successor. That has a
/// limit, because a series of short-lived files would keep the deleted data for ever.
void SettledFiles::postpone_deletions(Clock::time_point now) {
    const auto since = std::exchange(superseded_since_, Clock::time_point::max());
    for (auto& [path, entry] : entries_) {
        Version& current = entry.versions.back();
        if (current.state.kind == Kind::kAbsent && current.since >= since &&
            now < entry.unsettled_since + 3 * options_.time)
            current.since = now;
    }
}

void SettledFiles::check_writers(Clock::time_point now) {
    manifest::WriterProbe probe;
    for (auto& [path, entry] : entries_) {
        Version& current = entry.versions.back();
        const bool is_due = current.phase == Phase::kSettling && now >= current.due;
        if (current.state.kind != Kind::kFile || (current.phase != Phase::kOpen && !is_due)) continue;
        const manifest::WalkedFile file = file_at(path, current.state.stamp);
        const manifest::Writers writers = probe.writers_of(file.on_disk);
        if (writers == manifest::Writers::kSome) {
            current.phase = Phase::kOpen;
        } else if (is_due) {
            current.phase = Phase::kSettled;
            if (!may_publish(file)) entry.versions = {{current.state, Phase::kRefused}};
            entry.is_mutable = entry.is_mutable || begins_with_text(file.on_disk);
        } else {
            current = {current.state, Phase::kSettling, now, now + options_.time};
            capture(file, entry);
            if (writers == manifest::Writers::kNone || options_.unseen <= options_.time) continue;
            warn_(
                printable(root_.string()) +
                ": cannot see the writers of other users' files or on a network file system, so those files "
                "wait for --settle-unseen: run as their owner or with CAP_LEASE, on the writer's host");
            // Only the file's own time tells how long it was unchanged before the first walk.
            const std::chrono::nanoseconds age =
                time_of_day().time_since_epoch() - std::chrono::nanoseconds(file.modified);
            if (now != started_ || age < options_.unseen) current.due = now + options_.unseen;
        }
    }
}

void SettledFiles::capture(const manifest::WalkedFile& file, Entry& entry) {
    const bool playlist = is_playlist_name(file.path);
    if (playlist ? file.size > kMaxPlaylist : !entry.replaced || file.size > kMaxCapturedFile) return;
    if (!may_publish(file)) return;
    Version& current = entry.versions.back();
    std::string bytes(file.size, '\0');
    std::ifstream in(file.on_disk, std::ios::binary);
    if (!in.read(bytes.data(), static_cast<std::streamsize>(bytes.size())) ||
        source_stamp(file.on_disk) != current.state.stamp)
        return;
    if (playlist) current.segments = playlist_segments(file.path, bytes);
    if (captured_bytes_ + bytes.size() > kMaxCapturedTotal) return;
    captured_bytes_ += bytes.size();
    current.bytes = std::make_shared<const std::string>(std::move(bytes));
}

void SettledFiles::settle(Clock::time_point now) {
    auto oldest_settling = Clock::time_point::max();
    captured_bytes_ = 0;
    for (auto& [path, entry] : entries_) {
        std::vector<Version>& versions = entry.versions;
        while (versions.size() > kMaxSettledVersions &&
               versions[kMaxSettledVersions].phase == Phase::kSettled)
            versions.erase(versions.begin());
        Version& current = versions.back();
        if (now > current.due + std::chrono::minutes(1)) current.bytes.reset();
        for (Version& version : versions) {
            if (version.bytes) captured_bytes_ += version.bytes->size();
            if (version.phase != Phase::kSettling || version.state.kind == Kind::kAbsent) continue;
            // check_writers() settles the current version of a file.
            if (now < version.due || (&version == &current && version.state.kind == Kind::kFile)) {
                oldest_settling = std::min(oldest_settling, version.since);
            } else {
                version.phase = Phase::kSettled;
                entry.unsettled_since = now;
            }
        }
        const bool changing = current.phase == Phase::kOpen || current.phase == Phase::kSettling;
        if (changing && now - entry.unsettled_since > 10 * options_.time + std::chrono::minutes(10))
            warn_(printable((root_ / path).string()) +
                  " has not settled for a long time, so its changes are not published");
    }
    std::erase_if(entries_, [&](const auto& one) {
        const Version& current = one.second.versions.back();
        return current.state.kind == Kind::kAbsent && now >= current.due && current.since < oldest_settling;
    });
}

void SettledFiles::take(const std::string& path, Entry& entry, const SourceRecord& record,
                        std::set<std::string>& taken, SettledSelection& selection) const {
    const std::size_t slash = path.rfind('/');
    if (slash != std::string::npos && !taken.contains(path.substr(0, slash + 1))) return;
    const auto has_all = [&](const std::vector<std::string>& segments) {
        return std::ranges::all_of(segments, [&](const std::string& segment) {
            return taken.contains(segment) || taken.contains(percent_decoded(segment).value_or(segment));
        });
    };
    const auto add_file = [&](const FileStamp& stamp) -> manifest::WalkedFile& {
        taken.insert(path);
        if (entry.is_mutable) selection.mutable_files.insert(path);
        selection.has_bytes = selection.has_bytes || stamp.size > 0;
        return selection.walk.files.emplace_back(file_at(path, stamp));
    };
    bool lacks_segment = false;
    for (auto version = entry.versions.end(); version != entry.versions.begin();) {
        if ((--version)->phase != Phase::kSettled) continue;
        lacks_segment = !has_all(version->segments);
        if (lacks_segment) continue;
        if (version->state.kind == Kind::kFile) {
            add_file(version->state.stamp);
            if (version->bytes) selection.captured[path] = version->bytes;
        } else {
            taken.insert(version->state.kind == Kind::kDirectory ? path + "/" : path);
            selection.walk.tree_entries.push_back({path, version->state.link});
        }
        entry.versions.erase(entry.versions.begin(), version);
        return;
    }
    const auto last = record.last_version(path);
    if (last && !last->copy.empty() &&
        (!is_playlist_name(path) || last->stamp.size > kMaxPlaylist ||
         has_all(playlist_segments(path, read_file(last->copy, kMaxPlaylist))))) {
        add_file(last->stamp).on_disk = last->copy.string();
        selection.held.insert(path);
    } else if (last) {
        selection.drops_file = true;
    } else if (lacks_segment) {
        warn_(printable((root_ / path).string()) +
              " is left out while it names a segment that is deleted, excluded or not settled");
    }
}

std::optional<SettledSelection> SettledFiles::select(const SourceRecord& record, Clock::time_point now) {
    settle(now);
    if (now < started_.value_or(now) + options_.time || (options_.all && !unsettled_path().empty()))
        return std::nullopt;
    SettledSelection selection;
    std::set<std::string> taken;
    for (const bool playlists : {false, true})
        for (auto& [path, entry] : entries_)
            if (playlists ==
                (is_playlist_name(path) && entry.versions.front().state.kind != Kind::kDirectory))
                take(path, entry, record, taken, selection);
    return selection;
}

SettledFiles::Clock::time_point SettledFiles::next_due(Clock::time_point now) const {
    auto next = Clock::time_point::max();
    for (const auto& [path, entry] : entries_)
        for (const Version& version : entry.versions)
            if (version.phase == Phase::kSettling && version.due > now) next = std::min(next, version.due);
    return next;
}

std::set<DataIdentity> SettledFiles::present_data() const {
    std::set<DataIdentity> data;
    for (const auto& [path, entry] : entries_)
        if (const State& state = entry.versions.back().state; state.kind == Kind::kFile)
            data.emplace(state.stamp.inode, state.stamp.modified_ns);
    return data;
}

std::string SettledFiles::unsettled_path() const {
    for (const auto& [path, entry] : entries_)
        if (const Phase phase = entry.versions.back().phase;
            phase == Phase::kOpen || phase == Phase::kSettling)
            return path;
    return {};
}

}  // namespace shoal::client
