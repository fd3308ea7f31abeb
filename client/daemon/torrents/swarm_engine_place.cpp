#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "client/content/existing_content.hpp"
#include "client/content/finish_move.hpp"
#include "client/content/finish_tree.hpp"
#include "client/content/link_check.hpp"
#include "client/content/overlap.hpp"
#include "client/content/remove_content.hpp"
#include "client/daemon/torrents/manifest_files.hpp"
#include "client/daemon/torrents/swarm_engine.hpp"
#include "client/daemon/torrents/torrent.hpp"
#include "client/daemon/torrents/torrent_facts.hpp"
#include "client/swarm/swarm.hpp"
#include "client/swarm/torrent_spec.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/file_io.hpp"
#include "manifest/manifest.hpp"

namespace shoal::daemon {

namespace fs = std::filesystem;

void SwarmEngine::take_over_place(Torrent& torrent) {
    // The owners give up first: a daemon that is killed in between has nobody who writes there.
    while (Torrent* const owner = places_.other_owner(torrent)) {
        leave_swarm(*owner);
        owner->record.displaced = true;
        owner->activity = {};  // nothing of it is there any more
        owner->activity.paused = true;
        owner->activity.wanted = owner->size;
        saver_.write(*owner);
        // Somebody wanted it so: that is no trouble, but it is told.
        owner->trouble = TroubleKind::kNone;
        owner->trouble_text = places_.not_its_own(*owner, torrent).what();
        log::info("content taken over", {{"path", torrent.place().string()},
                                         {"by", std::to_string(torrent.record.number)},
                                         {"from", std::to_string(owner->record.number)}});
    }
    torrent.record.foreign = false;
}

void SwarmEngine::choose_place(Torrent& torrent, const std::string& name) {
    std::error_code error;
    // New content is made beside its place under a temporary name; content that is there already is checked
    // where it is.
    torrent.record.staged = !torrent.is_source() &&
                            !fs::exists(fs::symlink_status(fs::path(torrent.record.folder) / name, error));
}

void SwarmEngine::begin_update(Torrent& torrent) {
    TorrentRecord& record = torrent.record;
    if (const auto link = places_.find_link(torrent)) throw client::link_error(*link);
    places_.require_replaceable(torrent);
    leave_swarm(torrent);
    record.have = {};
    record.swarm_state = {};
    record.staged = record.replaces = true;
    record.foreign = false;
    record.placed.clear();
    if (record.reuse.empty()) record.reuse = torrent.place().string();
    // Before anything is made: a daemon that is killed now goes on with it, and writes nothing to its place.
    store_.save(record);
    log::info("update begun",
              {{"id", std::to_string(record.number)}, {"torrent", record.name}, {"from", record.reuse}});
    join_swarm(torrent, store_.manifest(record.number).value_or(""));
}

void SwarmEngine::begin_copy(Torrent& torrent, const manifest::Manifest& facts, const std::string& manifest) {
    manifest::Manifest wanted = facts;
    keep_wanted(wanted, torrent.record.file_choices);
    const auto held = std::make_shared<client::HeldContent>();
    copies_.start(torrent.number(), [held, manifest, wanted, from = torrent.record.reuse,
                                     to = torrent.content_path()](const client::FileJobs::Stopped& stopped) {
        *held = client::reuse_version(manifest, wanted, from, to,
                                      [&](const manifest::CreateProgress&) { return !stopped(); });
    });
    torrent.work = Copying{held};
    torrent.activity.state = client::TorrentActivity::State::kCheckWaiting;
    torrent.activity.paused = !torrent.record.started;
}

void SwarmEngine::copied(const client::FileJobs::Ended& copy) {
    Torrent* const found = torrents_.find(copy.id);
    if (found != nullptr && found->is<FinishingMove>()) return move_finished(*found, copy.failure);
    if (found == nullptr || !found->is<Copying>()) return;
    Torrent& torrent = *found;
    const auto held = std::get<Copying>(std::exchange(torrent.work, Settled{})).held;
    guarded(torrent, [&] {
        if (copy.failure) std::rethrow_exception(copy.failure);
        torrent.record.reuse.clear();
        store_.save(torrent.record);
        torrent.record.have = std::move(held->pieces);
        torrent.held_blocks = std::move(held->blocks);
        join_swarm(torrent, store_.manifest(torrent.record.number).value_or(""));
    });
}

void SwarmEngine::finish_move(Torrent& torrent, const manifest::Manifest& facts) {
    const TorrentRecord& record = torrent.record;
    std::vector<fs::path> files;
    const auto add_files_in = [&](const fs::path& folder) {
        for_each_file(facts, [&](std::uint32_t, const manifest::FileEntry& file) {
            files.push_back(client::file_path(facts, file, folder / record.name));
        });
        // What pieces hold of files that are not wanted, see client/session/disk/storage.hpp.
        for (const std::string& hash : {facts.info_hash_v1, facts.info_hash_v2.substr(0, 40)})
            if (!hash.empty()) files.push_back(folder / fmt::format(".{}.parts", hash));
    };
    add_files_in({});
    if (record.staged || !record.placed.empty()) add_files_in(torrent.hidden_folder().content_folder());
    log::info("move goes on",
              {{"id", std::to_string(record.number)}, {"torrent", record.name}, {"to", record.moving_to}});
    copies_.start(record.number, [files = std::move(files), from = record.folder,
                                  to = record.moving_to](const client::FileJobs::Stopped& stopped) {
        client::finish_move(files, from, to, stopped);
    });
    torrent.work = FinishingMove{};
    torrent.activity.state = client::TorrentActivity::State::kCheckWaiting;
    torrent.activity.paused = !record.started;
}

void SwarmEngine::move_finished(Torrent& torrent, const std::exception_ptr& failure) {
    torrent.work = Settled{};
    guarded(torrent, [&] {
        TorrentRecord& record = torrent.record;
        const std::string to = std::exchange(record.moving_to, {});
        if (!failure) {
            move_tree_entries(torrent, to);
            torrent.hidden_folder().remove_leftovers();
            removals_.leave_made_folders(record.folder, std::exchange(record.made_folder, {}));
            record.folder = to;
        }
        // Nobody watched it on its way: all of it is read again.
        record.have = {};
        record.content_mark = 0;
        torrents_.place_changed(torrent);
        store_.save(record);
        join_swarm(torrent, store_.manifest(record.number).value_or(""));
        if (failure) std::rethrow_exception(failure);
    });
}

void SwarmEngine::move_tree_entries(const Torrent& torrent, const std::string& folder) const {
    if (torrent.record.staged || !torrent.record.placed.empty()) return;
    if (const auto facts = facts_of(store_, torrent))
        client::move_tree_entries(*facts, torrent.place(), fs::path(folder) / torrent.record.name);
}

void SwarmEngine::distrust_held_blocks(Torrent& torrent) {
    log::warning("a torrent's chunk index is wrong: whole pieces are fetched",
                 {{"id", std::to_string(torrent.record.number)}, {"torrent", torrent.record.name}});
    // With it goes what the session holds against the peers that sent the other blocks.
    leave_swarm(torrent);
    torrent.record.have = {};
    torrent.record.swarm_state = {};
    join_swarm(torrent, store_.manifest(torrent.record.number).value_or(""));
}

client::OldContent SwarmEngine::old_content(const TorrentRecord& record) const {
    if (!record.replaces) return client::OldContent::kRefuse;
    return record.keep_old || options_.keep_old ? client::OldContent::kKeep : client::OldContent::kRemove;
}

std::vector<bool> SwarmEngine::deliver(Torrent& torrent) {
    const TorrentRecord& record = torrent.record;
    const client::OldContent old = old_content(record);
    places_.require_replaceable(torrent);
    manifest::Manifest wanted =
        manifest::parse_manifest(store_.manifest(record.number).value_or(""), record.name);
    keep_wanted(wanted, record.file_choices);
    client::finish_tree(wanted, torrent.content_path(),
                        torrent.wants_all() ? manifest::Match::kExact : manifest::Match::kTree);
    take_over_place(torrent);
    if (torrent.wants_all()) {
        torrent.staging->deliver(record.name, old, client::Durable::kLater);
        return {};
    }
    std::vector<bool> placed;
    for (std::size_t file = 0; file < torrent.files; ++file) placed.push_back(torrent.wants(file));
    std::vector<std::string> files;
    for (const manifest::FileEntry& file : wanted.files) files.push_back(file.path);
    torrent.staging->deliver_files(record.name, files, old);
    return placed;
}

void SwarmEngine::watch(Torrent& torrent, const manifest::Manifest& facts) {
    manifest::Manifest wanted = facts;
    keep_wanted(wanted, torrent.record.file_choices);
    torrent.watch = std::make_unique<client::ContentWatch>(wanted, torrent.place(),
                                                           torrent.record.role == TorrentRole::kRelease);
    const std::uint64_t now = torrent.watch->mark();
    if (std::exchange(torrent.record.content_mark, now) != now) saver_.touch(torrent);
}

void SwarmEngine::watch(Torrent& torrent) {
    const bool settled = torrent.complete() && torrent.owns_place() && torrent.record.done_at != 0 &&
                         !torrent.awaits_files() && torrent.is<Settled>();
    if (!settled) return;
    if (const auto facts = facts_of(store_, torrent)) watch(torrent, *facts);
}

bool SwarmEngine::has_same_tree(TorrentNumber number, const std::string& path) const {
    const auto facts = facts_of(store_, torrents_.at(number));
    return !facts || client::tree_difference(*facts, path, manifest::Match::kExact).empty();
}

void SwarmEngine::content_touched(TorrentNumber number) {
    Torrent& torrent = torrents_.at(number);
    const bool release = torrent.record.role == TorrentRole::kRelease && torrent.watch;
    if (const std::string differs = release ? places_.difference(torrent) : ""; !differs.empty())
        return doubt(torrent, differs);
    torrent.watch.reset();
    watch(torrent);
}

void SwarmEngine::doubt(Torrent& torrent, const std::string& seen) {
    log::warning(
        "content changed while it was served",
        {{"id", std::to_string(torrent.record.number)}, {"torrent", torrent.record.name}, {"seen", seen}});
    torrent.watch.reset();
    torrent.question = SeenToChange{seen};
    torrent.record.foreign = true;
    swarm_.hold(torrent.swarm_id);
    recheck(torrent);
    torrent.activity.state = client::TorrentActivity::State::kCheckWaiting;
    saver_.touch_soon(torrent);
}

void SwarmEngine::remove_content(Torrent& torrent, const manifest::Manifest& facts) const {
    std::string& folder = torrent.record.folder;
    if (!places_.find_link(torrent, facts)) client::remove_content(facts, torrent.content_path());
    if (torrent.record.moving_to.empty()) return;
    // Some of it may have got there before the daemon was killed.
    std::swap(folder, torrent.record.moving_to);
    if (!places_.find_link(torrent, facts)) client::remove_content(facts, torrent.content_path());
    std::swap(folder, torrent.record.moving_to);
}

void SwarmEngine::finish_removals() {
    std::vector<TorrentNumber> numbers;
    for (const auto& [number, torrent] : torrents_)
        if (torrent->record.removing) numbers.push_back(number);
    for (const TorrentNumber number : numbers) {
        Torrent& torrent = torrents_.at(number);
        const auto facts = facts_of(store_, torrent);
        if (facts && places_.other_owner(torrent) == nullptr) remove_content(torrent, *facts);
        try {
            if (torrent.record.staged || torrent.awaits_files()) torrent.hidden_folder().remove_leftovers();
            sync_folder(torrent.record.folder);
            store_.remove(number);
            log::info("torrent removed", {{"id", std::to_string(number)}, {"with content", "yes"}});
        } catch (const Error& failure) {
            log::error("torrent cannot be removed",
                       {{"id", std::to_string(number)}, {"why", failure.what()}});
        }
        removals_.leave_made_folders(torrent.record.folder, torrent.record.made_folder);
        forget(torrent);
    }
}

}  // namespace shoal::daemon
