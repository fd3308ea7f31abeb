#include "client/daemon/torrents/torrent.hpp"

#include <algorithm>
#include <utility>

#include "common/base/error.hpp"

namespace shoal::daemon {

void Torrent::clear_error() {
    trouble = TroubleKind::kNone;
    trouble_text.clear();
}

void Torrent::forget_pieces() {
    record.have = {};
    record.swarm_state = {};
}

void Torrent::show_preparing() {
    activity.state = State::kCheckWaiting;
    activity.paused = !record.started;
}

void Torrent::permit_repair() {
    if (record.role == TorrentRole::kRelease)
        destination.allow_replacing();
    else
        destination.allow_repair();
}

void Torrent::reset_activity() {
    activity = {};
    activity.state = State::kDownloading;
    activity.paused = true;
    activity.wanted = size;
}

void Torrent::show_pieces(const manifest::Manifest& facts) {
    const std::vector<std::uint64_t> verified = client::verified_bytes(facts, record.have);
    activity.wanted = activity.wanted_done = activity.done = 0;
    for_each_file(facts, [&](std::uint32_t number, const manifest::FileEntry& file) {
        activity.done += verified[number];
        if (!record.wants(number)) return;
        activity.wanted += file.size;
        activity.wanted_done += verified[number];
    });
}

void Torrent::show_idle(std::uint64_t wanted_bytes, std::int64_t now) {
    activity.state = State::kFinished;
    activity.wanted = activity.wanted_done = activity.done = wanted_bytes;
    activity.rate_down = activity.rate_up = 0;
    activity.peers = activity.seeds = 0;
    // Their clocks go on from here, see seconds_without_news().
    activity.seconds_seeding = record.seconds_seeding;
    activity.seconds_active = activity.seconds_seeding + record.seconds_downloading;
    activity_at = now;
}

manifest::Match Torrent::match(bool strict) const {
    using manifest::Match;
    if (is_source() || record.is_staged()) return Match::kBytes;
    if (record.role == TorrentRole::kRelease || (record.may_replace() && !record.is_repair()))
        return record.wants_all() ? Match::kExact : Match::kTree;
    // A user who changes a mode or a link after the download does not stop the seeding by that.
    // Content that has failed a check must pass the stricter one, whoever asked for the first.
    const bool failed = trouble == TroubleKind::kLocal && (trouble_reason == TroubleReason::kPlaceTaken ||
                                                           trouble_reason == TroubleReason::kContentChanged);
    return record.done_at == 0 || strict || failed ? Match::kTree : Match::kBytes;
}

bool Torrent::checking() const {
    return transfer.is_joined() &&
           (activity.state == State::kChecking || activity.state == State::kCheckWaiting);
}

bool Torrent::wants_peers() const {
    return transfer.is_joined() && record.started && !activity.paused && !joining &&
           (activity.state == State::kMetadata || activity.state == State::kDownloading);
}

bool Torrent::complete() const {
    return activity.state == State::kFinished;
}

bool Torrent::owns_place() const {
    return has_metadata && record.is_owned();
}

bool Torrent::is_delivered() const {
    return complete() && record.done_at != 0 && owns_place() && !record.awaits_files() && !is<Delivering>() &&
           record.moving_to.empty();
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

}  // namespace shoal::daemon
