#include "client/publish/settled_files.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <tuple>
#include <utility>
#include <vector>

#include "common/base/error.hpp"
#include "common/text/printable.hpp"

namespace shoal::client {

std::set<std::string> SettledSelection::summary() const {
    std::set<std::string> lines;
    const auto add_directories = [&](const std::string& path) {
        for (std::size_t end = path.find('/'); end != std::string::npos; end = path.find('/', end + 1))
            lines.insert(path.substr(0, end + 1));
    };
    for (const manifest::WalkedFile& file : walk.files) {
        add_directories(file.path);
        const FileStamp stamp = file.symlink.empty() ? stamps.files.at(file.path) : FileStamp{};
        lines.insert(fmt::format("{}\n{} {} {} {} {}", file.path, stamp.size, stamp.inode, stamp.modified_ns,
                                 stamp.changed_ns, file.symlink));
    }
    for (const manifest::TreeEntry& entry : walk.tree_entries) {
        add_directories(entry.link.empty() ? entry.path + "/" : entry.path);
        if (!entry.link.empty()) lines.insert(entry.path + "\n" + entry.link);
    }
    return lines;
}

SettledFiles::SettledFiles(std::chrono::milliseconds settle, SourceCheck check, Warn warn)
    : settle_(settle), check_(std::move(check)), warn_(std::move(warn)) {}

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

void SettledFiles::observe(const manifest::Walk& walk, Clock::time_point now) {
    std::set<std::tuple<std::uint64_t, std::uint64_t, std::int64_t>> settled;
    for (const auto& [path, seen] : seen_)
        if (seen.settled) settled.emplace(seen.stamp.inode, seen.stamp.size, seen.stamp.modified_ns);
    std::map<std::string, Seen> next;
    manifest::Walk quiet;
    for (const manifest::WalkedFile& file : walk.files) {
        const auto stamp = file.symlink.empty() ? source_stamp(file.on_disk) : std::nullopt;
        if (!stamp) continue;
        const auto before = seen_.find(file.path);
        const bool is_new = before == seen_.end();
        Seen& seen = next[file.path] = is_new ? Seen{*stamp, now, now, false} : before->second;
        if (seen.stamp != *stamp) seen = {*stamp, now, seen.settled ? now : seen.unsettled_since, false};
        if (seen.settled) continue;
        // A file that was only renamed need not disappear from the followers for a while.
        const bool renamed = is_new && settled.contains({stamp->inode, stamp->size, stamp->modified_ns});
        if (renamed || now - seen.since >= settle_) quiet.files.push_back(file);
        if (now - seen.unsettled_since > 10 * settle_ + std::chrono::minutes(10))
            warn_(printable(file.on_disk) +
                  " has not settled for a long time, so its changes are not published");
    }
    const std::vector<std::string> open = files_open_for_writing(quiet);
    const std::set<std::string> written(open.begin(), open.end());
    for (const manifest::WalkedFile& file : quiet.files) {
        Seen& seen = next.at(file.path);
        seen.settled = !written.contains(file.on_disk) && may_publish(file);
        seen.since = now;
    }
    seen_ = std::move(next);
}

SettledSelection SettledFiles::select(manifest::Walk walk, const SourceRecord& record,
                                      Clock::time_point now) {
    SettledSelection selection;
    observe(walk, now);
    selection.walk.tree_entries = std::move(walk.tree_entries);
    for (manifest::WalkedFile& file : walk.files) {
        const auto seen = seen_.find(file.path);
        if (seen != seen_.end() && seen->second.settled) {
            selection.stamps.files[file.path] = seen->second.stamp;
        } else if (file.symlink.empty()) {
            const auto last = record.last_version(file.path);
            if (!last || last->copy.empty()) {
                selection.drops_file = selection.drops_file || last.has_value();
                if (const std::size_t slash = file.path.rfind('/'); slash != std::string::npos)
                    selection.walk.tree_entries.push_back({file.path.substr(0, slash), ""});
                continue;
            }
            selection.stamps.files[file.path] = last->stamp;
            selection.held[file.path] = last->copy;
        }
        selection.walk.files.push_back(std::move(file));
    }
    for (const auto& [path, stamp] : selection.stamps.files)
        selection.has_bytes = selection.has_bytes || stamp.size > 0;
    return selection;
}

}  // namespace shoal::client
