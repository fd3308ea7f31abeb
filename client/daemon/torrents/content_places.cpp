#include "client/daemon/torrents/content_places.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <numeric>
#include <system_error>
#include <unordered_set>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/file_selection.hpp"
#include "client/content/link_check.hpp"
#include "client/content/mount_points.hpp"
#include "client/swarm/torrent_spec.hpp"

namespace shoal::daemon {

namespace {

namespace fs = std::filesystem;

/// Of all files, those that the last delivery moved alone; empty where it moved all content as one.
std::vector<bool> files_of_delivery(const client::StagingFolder& staging, const manifest::Manifest& facts) {
    const std::vector<std::string> noted = staging.noted_files();
    if (noted.empty()) return {};
    const std::unordered_set<std::string> paths(noted.begin(), noted.end());
    std::vector<bool> delivered;
    for_each_file(facts, [&](std::uint32_t, const manifest::FileEntry& file) {
        delivered.push_back(paths.contains(file.path));
    });
    return delivered;
}

}  // namespace

Error source_is_read_only(const Torrent& source) {
    return {
        ExitCode::kFailed, source.place().string(),
        fmt::format("is the published source of torrent {}, which the daemon only reads", source.number()),
        fmt::format("remove torrent {} first, or choose another directory", source.number())};
}

bool has_every_piece(const client::TorrentSpec& spec) {
    return !spec.have.empty() && std::find(spec.have.begin(), spec.have.end(), false) == spec.have.end();
}

ContentPlaces::ContentPlaces(TorrentTable& torrents, StateStore& store, StateSaver& saver,
                             const client::Swarm& swarm)
    : torrents_(torrents), store_(store), saver_(saver), swarm_(swarm) {}

client::ContentPlace ContentPlaces::place_of(const Torrent& torrent) const {
    return {torrent.record.folder, torrent.record.name, [this, &torrent] {
                std::vector<std::string> files;
                const auto facts = facts_of(store_, torrent);
                if (!facts || facts->single_file) return files;
                for (const manifest::FileEntry& file : facts->files)
                    if (!file.pad) files.push_back(file.path);
                return files;
            }};
}

Torrent* ContentPlaces::other_owner(const Torrent& torrent) const {
    const client::ContentPlace here = place_of(torrent);
    for (Torrent* const other : torrents_.near(torrent)) {
        if (other->owns_place() && client::overlap(here, place_of(*other))) return other;
    }
    return nullptr;
}

const Torrent* ContentPlaces::source_at(const Torrent& torrent) const {
    if (torrent.is_source()) return &torrent;
    const client::ContentPlace here = place_of(torrent);
    for (const Torrent* const other : torrents_.near(torrent)) {
        if (!other->is_source()) continue;
        const client::ContentPlace there = place_of(*other);
        if (client::contains(here, there) || client::overlap(here, there)) return other;
    }
    return nullptr;
}

void ContentPlaces::require_replaceable(const Torrent& torrent) const {
    if (!client::is_there(torrent.place())) return;
    if (const Torrent* const source = source_at(torrent)) throw source_is_read_only(*source);
    client::require_no_mount(torrent.place(), torrent.wants_all());
}

std::string ContentPlaces::difference(const Torrent& torrent) const {
    auto facts = facts_of(store_, torrent);
    if (!facts) return "its manifest cannot be read";
    manifest::Manifest awaited;
    std::vector<manifest::FileEntry> placed;
    for_each_file(*facts, [&](std::uint32_t number, const manifest::FileEntry& file) {
        if (torrent.wants(number))
            (torrent.record.staged || torrent.placed(number) ? placed : awaited.files).push_back(file);
    });
    if (placed.size() < torrent.files) facts->tree_entries.clear();
    facts->files = std::move(placed);
    const std::string differs = client::tree_difference(*facts, torrent.content_path(), torrent.match());
    const auto missing = manifest::compare_tree(awaited, torrent.hidden_folder().content(torrent.record.name),
                                                manifest::Match::kBytes);
    return differs.empty() && !missing.empty() ? manifest::describe(missing.front()) : differs;
}

void ContentPlaces::require_own(const Torrent& torrent) const {
    for (const Torrent* const other : torrents_.near(torrent)) {
        if (!other->record.staged || other->record.removing || other->place() != torrent.place()) continue;
        throw Error(ExitCode::kFailed, torrent.place().string(),
                    fmt::format("is the destination of another download, torrent {}", other->record.number),
                    "give one of them another directory, or have this one replace the other's content");
    }
}

Error ContentPlaces::not_its_own(const Torrent& torrent, const Torrent& owner) {
    return {ExitCode::kFailed, torrent.place().string(),
            fmt::format("belongs to torrent {} ({}) now", owner.record.number, owner.record.name),
            fmt::format("remove torrent {}, or give one of them another directory", owner.record.number)};
}

std::optional<fs::path> ContentPlaces::find_link(const Torrent& torrent, const manifest::Manifest& facts) {
    return client::link_in_the_way(
        torrent.record.folder, torrent.record.staged ? torrent.hidden_folder().content_folder() : fs::path(),
        facts);
}

std::optional<fs::path> ContentPlaces::find_link(const Torrent& torrent) const {
    const auto facts = facts_of(store_, torrent);
    return facts ? find_link(torrent, *facts) : std::nullopt;
}

void ContentPlaces::find_delivered(Torrent& torrent, const manifest::Manifest& facts,
                                   client::TorrentSpec& spec) const {
    TorrentRecord& record = torrent.record;
    // So most torrents begin.
    if (!client::is_there(torrent.place()) && !client::is_there(torrent.hidden_folder().folder())) return;
    client::StagingFolder staging = torrent.hidden_folder();
    using Delivery = client::StagingFolder::Delivery;
    const Delivery delivery = staging.finish_delivery(record.name);
    std::error_code error;
    const bool gone = !fs::exists(torrent.content_path(), error) && fs::exists(torrent.place(), error);
    if (delivery == Delivery::kOver || (gone && !record.replaces)) {
        staging.deliver_rest(record.name);
        record.placed = files_of_delivery(staging, facts);
        record.staged = record.replaces = false;
        record.reuse.clear();
        // First what a restart would read: without the hidden folder it could not tell.
        store_.save(record);
        staging.remove_leftovers();
        spec.have.clear();
    } else if (delivery == Delivery::kBegun) {
        spec.have.clear();  // some of its files may have been exchanged
    }
}

bool ContentPlaces::has_all_wanted(const Torrent& torrent) const {
    const std::vector<std::uint64_t> done = swarm_.file_progress(torrent.swarm_id);
    const std::uint64_t all_done = std::accumulate(done.begin(), done.end(), std::uint64_t{0});
    if (!done.empty() && all_done >= torrent.size) return true;
    const auto facts = facts_of(store_, torrent);
    if (!facts) return false;
    bool all = true;
    for_each_file(*facts, [&](std::uint32_t number, const manifest::FileEntry& file) {
        if (torrent.wants(number) && (number >= done.size() || done[number] < file.size)) all = false;
    });
    return all;
}

bool ContentPlaces::only_lacks_files(const Torrent& torrent) const {
    const TorrentRecord& record = torrent.record;
    if (record.done_at == 0 || record.file_choices.empty() || source_at(torrent) != nullptr ||
        other_owner(torrent) != nullptr)
        return false;
    const auto facts = facts_of(store_, torrent);
    if (!facts) return false;
    const std::vector<std::uint64_t> done = swarm_.file_progress(torrent.swarm_id);
    bool only = true;
    for_each_file(*facts, [&](std::uint32_t number, const manifest::FileEntry& file) {
        if (!torrent.wants(number) || !torrent.placed(number)) return;
        const bool whole = number < done.size() && done[number] == file.size;
        if (!whole && client::is_there(client::file_path(*facts, file, torrent.place()))) only = false;
    });
    return only;
}

std::map<std::uint32_t, std::string> ContentPlaces::hidden_paths(const Torrent& torrent,
                                                                 const manifest::Manifest& facts) {
    std::map<std::uint32_t, std::string> paths;
    const fs::path root = torrent.hidden_folder().content_folder() / facts.name;
    for_each_file(facts, [&](std::uint32_t number, const manifest::FileEntry& file) {
        if (!torrent.placed(number)) paths[number] = (root / file.path).string();
    });
    return paths;
}

void ContentPlaces::find_placed(Torrent& torrent, const manifest::Manifest& facts,
                                client::TorrentSpec& spec) const {
    TorrentRecord& record = torrent.record;
    if (record.placed.empty()) return;
    client::StagingFolder staging = torrent.hidden_folder();
    if (staging.finish_delivery(record.name) != client::StagingFolder::Delivery::kOver) return;
    const std::vector<bool> delivered = files_of_delivery(staging, facts);
    std::vector<bool> placed = record.placed;
    for (std::size_t file = 0; file < std::min(delivered.size(), placed.size()); ++file)
        if (delivered[file]) placed[file] = true;
    torrent.set_placed(std::move(placed));
    spec.have.clear();  // saved before they were complete
    record.replaces = false;
    // First what a restart would read: without the hidden folder it could not tell.
    store_.save(record);
    if (!torrent.awaits_files()) staging.remove_leftovers();
}

bool ContentPlaces::pieces_are_behind(const Torrent& torrent, const manifest::Manifest& facts,
                                      const std::vector<bool>& have) const {
    const TorrentRecord& record = torrent.record;
    const bool chosen_and_done = record.done_at != 0 && !record.file_choices.empty() && record.placed.empty();
    if (!chosen_and_done || record.staged || record.foreign) return false;
    const std::vector<bool> whole = client::whole_files(facts, have);
    for (std::size_t file = 0; file < whole.size(); ++file)
        if (torrent.wants(file) && !whole[file]) return difference(torrent).empty();
    return false;
}

bool ContentPlaces::inspect(Torrent& torrent, const manifest::Manifest& facts, client::TorrentSpec& spec) {
    TorrentRecord& record = torrent.record;
    std::error_code error;
    torrents_.place_changed(torrent);
    if (record.staged)
        find_delivered(torrent, facts, spec);
    else
        find_placed(torrent, facts, spec);
    if (pieces_are_behind(torrent, facts, spec.have)) spec.have.clear();
    // Nothing may be downloaded under the final name, also where the content is lost.
    if (!record.staged && !client::is_there(torrent.place())) {
        if (torrent.is_source()) throw file_error(torrent.place().string(), ENOENT);
        record.staged = true;
        record.foreign = false;
        record.placed.clear();
        spec.have.clear();
        record.have.clear();
        store_.save(record);
    }
    const bool begun =
        std::find(spec.have.begin(), spec.have.end(), true) != spec.have.end() || !spec.blocks.empty();
    const bool complete = begun && has_every_piece(spec);
    // What is in its place already is not written to. Files that were chosen later come beside it.
    const std::vector<bool> whole = client::whole_files(facts, spec.have);
    if (begun && !record.staged && !record.foreign && record.placed.empty() && !record.file_choices.empty() &&
        record.done_at != 0)
        note_placed(torrent, facts, whole);
    // What was lost comes again, beside the rest.
    if (!record.placed.empty() && !record.foreign)
        note_placed(torrent, facts, std::vector<bool>(torrent.files, true));
    bool rest_is_whole = !record.placed.empty();
    for (std::size_t file = 0; file < whole.size(); ++file)
        if (torrent.wants(file) && torrent.placed(file) && !whole[file]) rest_is_whole = false;
    const bool more_chosen = begun && record.done_at != 0 && rest_is_whole && other_owner(torrent) == nullptr;
    const bool there = fs::exists(torrent.content_path(), error);
    if (!complete && there && !record.staged && !more_chosen && !std::exchange(record.foreign, true))
        saver_.touch(torrent);
    const bool all_chosen = complete || (more_chosen && !torrent.awaits_files());
    if (all_chosen && !record.staged && !record.foreign) {
        const std::uint64_t mark = record.content_mark;
        start_watch(torrent, facts);
        // Somebody was at it while nobody looked.
        if (mark != 0 && mark != record.content_mark) record.foreign = true;
        // The mark does not cover modes, links and extra files.
        if (record.role == TorrentRole::kRelease && !difference(torrent).empty()) record.foreign = true;
    }
    // Content without bits to it: it was here before the torrent, or the bits were lost.
    const bool unknown = !begun && there;
    if (unknown && !record.staged && !std::exchange(record.foreign, true)) saver_.touch(torrent);
    spec.check = unknown || record.foreign;
    spec.hold = record.foreign;
    if (spec.check) torrent.activity.state = Torrent::State::kCheckWaiting;
    if (!complete && !spec.hold) {
        if (const auto link = find_link(torrent, facts)) throw client::link_error(*link);
    }
    return there;
}

void ContentPlaces::note_placed(Torrent& torrent, const manifest::Manifest& facts,
                                const std::vector<bool>& whole) {
    std::vector<bool> placed;
    for_each_file(facts, [&](std::uint32_t number, const manifest::FileEntry& file) {
        placed.push_back(torrent.placed(number) && number < whole.size() && whole[number] &&
                         client::is_there(client::file_path(facts, file, torrent.place())));
    });
    torrent.set_placed(std::move(placed));
}

void ContentPlaces::start_watch(Torrent& torrent, const manifest::Manifest& facts) {
    torrent.watch = std::make_unique<client::ContentWatch>(wanted_part(facts, torrent), torrent.place(),
                                                           torrent.record.role == TorrentRole::kRelease);
    torrent.last_watch.reset();
    const std::uint64_t now = torrent.watch->mark();
    if (std::exchange(torrent.record.content_mark, now) != now) saver_.touch(torrent);
}

void ContentPlaces::watch(Torrent& torrent, const manifest::Manifest* facts) {
    const bool settled = torrent.complete() && torrent.owns_place() && torrent.record.done_at != 0 &&
                         !torrent.awaits_files() && torrent.is<Settled>();
    if (!settled) return;
    if (facts != nullptr) return start_watch(torrent, *facts);
    if (const auto stored = facts_of(store_, torrent)) start_watch(torrent, *stored);
}

}  // namespace shoal::daemon
