#include "client/daemon/torrents/torrent.hpp"

#include <algorithm>
#include <utility>

#include "client/content/existing_content.hpp"
#include "common/base/error.hpp"

namespace shoal::daemon {

namespace fs = std::filesystem;

void Torrent::clear_error() {
    trouble = TroubleKind::kNone;
    trouble_text.clear();
}

void Torrent::choose_place(const std::string& name) {
    record.staged = !is_source() && !client::is_there(fs::path(record.folder) / name);
}

bool Torrent::await_flush() {
    if (!is<Settled>() && !is<Flushing>()) return false;
    work = Flushing{};
    ++flushes;
    return true;
}

bool Torrent::wants(std::size_t file) const {
    return file >= record.file_choices.size() || record.file_choices[file] > kUnwanted;
}

bool Torrent::wants_all() const {
    return std::ranges::find(record.file_choices, kUnwanted) == record.file_choices.end();
}

manifest::Match Torrent::match() const {
    using manifest::Match;
    if (is_source() || record.staged) return Match::kBytes;
    if (record.role == TorrentRole::kRelease || record.replaces)
        return wants_all() ? Match::kExact : Match::kTree;
    // A user who changes a mode or a link after the download does not stop the seeding by that.
    const bool asked = std::holds_alternative<AskedByUser>(question) ||
                       (trouble == TroubleKind::kLocal && trouble_reason == TroubleReason::kPlaceTaken);
    return record.done_at == 0 || asked ? Match::kTree : Match::kBytes;
}

bool Torrent::placed(std::size_t file) const {
    return record.placed.empty() || (file < record.placed.size() && record.placed[file]);
}

void Torrent::set_placed(std::vector<bool> placed) {
    if (std::find(placed.begin(), placed.end(), false) == placed.end()) placed.clear();
    record.placed = std::move(placed);
}

bool Torrent::awaits_files() const {
    for (std::size_t file = 0; !record.staged && file < record.placed.size(); ++file)
        if (wants(file) && !record.placed[file]) return true;
    return false;
}

bool Torrent::checking() const {
    return swarm_id != 0 && (activity.state == State::kChecking || activity.state == State::kCheckWaiting);
}

bool Torrent::wants_peers() const {
    return swarm_id != 0 && record.started && !activity.paused && !joining() && !record.foreign &&
           (activity.state == State::kMetadata || activity.state == State::kDownloading);
}

bool Torrent::complete() const {
    return activity.state == State::kFinished;
}

fs::path Torrent::place() const {
    return fs::path(record.folder) / record.name;
}

bool Torrent::owns_place() const {
    return has_metadata && !record.staged && !record.foreign && !record.displaced;
}

fs::path Torrent::content_path() const {
    return record.staged ? hidden_folder().content(record.name) : place();
}

client::StagingFolder Torrent::hidden_folder() const {
    return {record.folder, record.hash};
}

std::uint64_t Torrent::downloaded() const {
    return record.downloaded + activity.downloaded;
}

std::uint64_t Torrent::uploaded() const {
    return record.uploaded + activity.uploaded;
}

std::uint64_t Torrent::corrupt() const {
    return record.corrupt + activity.failed;
}

std::int64_t Torrent::seconds_without_news(std::int64_t now) const {
    return activity.paused ? 0 : std::max<std::int64_t>(0, now - activity_at);
}

std::int64_t Torrent::seconds_seeding(std::int64_t now) const {
    return std::max(record.seconds_seeding,
                    activity.seconds_seeding + (complete() ? seconds_without_news(now) : 0));
}

std::int64_t Torrent::seconds_downloading(std::int64_t now) const {
    return std::max(record.seconds_downloading, activity.seconds_active - activity.seconds_seeding +
                                                    (complete() ? 0 : seconds_without_news(now)));
}

TorrentRecord Torrent::as_saved(std::int64_t now) const {
    TorrentRecord saved = record;
    saved.uploaded = uploaded();
    saved.downloaded = downloaded();
    saved.corrupt = corrupt();
    saved.seconds_downloading = seconds_downloading(now);
    saved.seconds_seeding = seconds_seeding(now);
    return saved;
}

void Torrent::end_run(std::int64_t now) {
    keep_totals();
    record = as_saved(now);
}

void Torrent::keep_totals() {
    record.uploaded = uploaded();
    record.downloaded = downloaded();
    record.corrupt = corrupt();
    activity.downloaded = activity.uploaded = activity.failed = 0;
}

void request_flush(client::Swarm& swarm, Torrent& torrent) {
    if (torrent.await_flush()) swarm.flush(torrent.swarm_id);
}

std::optional<manifest::Manifest> facts_of(const StateStore& store, const Torrent& torrent) {
    try {
        const auto bytes = store.manifest(torrent.number());
        if (bytes) return manifest::parse_manifest(*bytes, torrent.record.name);
    } catch (const Error&) {
        // Damaged since it was loaded. Who lists all torrents still gets the others, and the next start sets
        // it aside.
    }
    return std::nullopt;
}

std::uint32_t count_files(const manifest::Manifest& facts) {
    return static_cast<std::uint32_t>(std::ranges::count(facts.files, false, &manifest::FileEntry::pad));
}

bool apply_file_choices(const TorrentChange& change, std::uint32_t files, std::vector<std::int8_t>& choices) {
    if (change.wanted.empty() && change.priorities.empty()) return false;
    choices.resize(files, 0);
    for (const auto& [file, wanted] : change.wanted) {
        if (!wanted) choices.at(file) = kUnwanted;
        if (wanted && choices.at(file) == kUnwanted) choices.at(file) = 0;
    }
    for (const auto& [file, priority] : change.priorities)
        if (choices.at(file) != kUnwanted) choices.at(file) = static_cast<std::int8_t>(priority);
    return true;
}

manifest::Manifest wanted_part(manifest::Manifest facts, const Torrent& torrent) {
    std::vector<manifest::FileEntry> wanted;
    for_each_file(facts, [&](std::uint32_t number, const manifest::FileEntry& file) {
        if (torrent.wants(number)) wanted.push_back(file);
    });
    if (wanted.size() < count_files(facts)) facts.tree_entries.clear();
    facts.files = std::move(wanted);
    return facts;
}

}  // namespace shoal::daemon
