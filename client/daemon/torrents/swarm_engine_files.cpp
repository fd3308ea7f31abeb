#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <unordered_set>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/finish_tree.hpp"
#include "client/content/link_check.hpp"
#include "client/daemon/api/trouble_reason.hpp"
#include "client/daemon/torrents/manifest_files.hpp"
#include "client/daemon/torrents/sources.hpp"
#include "client/daemon/torrents/swarm_engine.hpp"
#include "client/daemon/torrents/torrent.hpp"
#include "client/daemon/torrents/torrent_facts.hpp"
#include "client/swarm/swarm.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "manifest/manifest.hpp"

namespace shoal::daemon {

namespace fs = std::filesystem;

void SwarmEngine::note_placed(Torrent& torrent, const manifest::Manifest& facts,
                              const std::vector<bool>& whole) {
    std::vector<bool> placed;
    for_each_file(facts, [&](std::uint32_t number, const manifest::FileEntry& file) {
        placed.push_back(torrent.placed(number) && number < whole.size() && whole[number] &&
                         client::is_there(client::file_path(facts, file, torrent.place())));
    });
    torrent.set_placed(std::move(placed));
}

void SwarmEngine::open_staging(Torrent& torrent) {
    if (torrent.staging) return;
    auto staging = std::make_unique<client::StagingFolder>(torrent.record.folder, torrent.record.hash);
    bool open = false;
    while (!open && !spares_.empty()) {
        const std::unique_ptr<client::StagingFolder> spare = std::move(spares_.back());
        spares_.pop_back();
        open = staging->open_with(*spare);
        if (!open) remove_staging(*spare);
    }
    if (!open) staging->open();
    torrent.staging = std::move(staging);
}

void SwarmEngine::choices_changed(Torrent& torrent) {
    if (torrent.swarm_id == 0) return;  // it is told when it joins
    if (auto* const delivery = std::get_if<Delivering>(&torrent.work)) {
        delivery->choices_changed = true;
        return;
    }
    const auto facts =
        torrent.owns_place() && !torrent.single_file ? facts_of(store_, torrent) : std::nullopt;
    if (facts) {
        std::vector<bool> whole;
        const std::vector<std::uint64_t> done = swarm_.file_progress(torrent.swarm_id);
        for_each_file(*facts, [&](std::uint32_t number, const manifest::FileEntry& file) {
            // While it is looked at, nothing is known that was not before.
            const bool looking = torrent.joining() || torrent.checking();
            whole.push_back(looking || (number < done.size() && done[number] == file.size));
        });
        const std::vector<bool> before = torrent.record.placed;
        note_placed(torrent, *facts, whole);
        if (torrent.awaits_files()) open_staging(torrent);
        // Before anything of them is written: a daemon that is killed must know that they are not complete.
        saver_.write(torrent);
        if (torrent.record.placed != before)
            swarm_.place_files(torrent.swarm_id, places_.hidden_paths(torrent, *facts));
    }
    swarm_.choose_files(torrent.swarm_id, torrent.record.file_choices);
    if (!facts) return;
    if (torrent.awaits_files()) return flush(torrent);
    torrent.watch.reset();
    watch(torrent);
}

void SwarmEngine::flush(Torrent& torrent) {
    if (await_flush(torrent)) swarm_.flush(torrent.swarm_id);
}

bool SwarmEngine::await_flush(Torrent& torrent) {
    // What moves is flushed when it is where it is to be.
    if (!torrent.is<Settled>() && !torrent.is<Flushing>()) return false;
    torrent.work = Flushing{};
    ++torrent.flushes;
    return true;
}

void SwarmEngine::deliver_awaited(Torrent& torrent) {
    TorrentRecord& record = torrent.record;
    const auto facts = facts_of(store_, torrent);
    if (!facts || !torrent.staging) return;
    const std::map<std::uint32_t, std::string> awaited = places_.awaited_files(torrent, *facts);
    std::vector<std::string> files;
    for (const auto& [number, path] : awaited) files.push_back(path);
    using Delivery = client::StagingFolder::Delivery;
    const bool delivered = torrent.staging->finish_delivery(record.name) == Delivery::kOver &&
                           torrent.staging->noted_files() == files;
    if (!delivered) {
        // The swarm may not have heard of the choice yet; then the next look finds them.
        manifest::Manifest chosen;
        for_each_file(*facts, [&](std::uint32_t number, const manifest::FileEntry& file) {
            if (awaited.contains(number)) chosen.files.push_back(file);
        });
        const fs::path staged = torrent.staging->content(record.name);
        if (!manifest::compare_tree(chosen, staged, manifest::Match::kBytes).empty()) return;
        if (const Torrent* const source = places_.source_at(torrent)) throw source_is_read_only(*source);
        client::finish_tree(chosen, staged, manifest::Match::kTree);
        if (const auto link = client::link_in_the_way(record.folder, {}, *facts))
            throw client::link_error(*link);
        for (const std::string& file : files) {
            if (record.replaces || !client::is_there(torrent.place() / file)) continue;
            return local_trouble(torrent, TroubleReason::kPlaceTaken,
                                 fmt::format("{} appeared while it was downloaded: move it away, or "
                                             "start the torrent again to have it replaced",
                                             (torrent.place() / file).string()));
        }
        torrent.staging->deliver_files(record.name, files, old_content(record));
    }
    if (torrent.wants_all()) client::create_tree_entries(*facts, torrent.place());
    Delivering delivery;
    for (std::uint32_t number = 0; number < torrent.files; ++number)
        delivery.placed.push_back(torrent.placed(number) || awaited.contains(number));
    std::map<std::uint32_t, std::string> paths;
    for (const auto& [number, path] : awaited) paths[number] = record.name + "/" + path;
    delivery.files = paths.size();
    torrent.work = std::move(delivery);
    swarm_.place_files(torrent.swarm_id, paths);
}

void SwarmEngine::on(Torrent& torrent, const client::FilePlaced& placed) {
    // Not of those that went the other way.
    auto* const delivery = std::get_if<Delivering>(&torrent.work);
    if (delivery == nullptr || delivery->files == 0 || !placed.path.starts_with(torrent.record.name + "/"))
        return;
    if (--delivery->files == 0) awaited_delivered(torrent, std::exchange(*delivery, {}));
}

void SwarmEngine::awaited_delivered(Torrent& torrent, Delivering delivery) {
    torrent.work = Settled{};
    torrent.set_placed(std::move(delivery.placed));
    torrent.record.replaces = false;
    torrent.watch.reset();
    log::info("files that were chosen later are in their place",
              {{"id", std::to_string(torrent.record.number)}, {"torrent", torrent.record.name}});
    announce_done(torrent);
    saver_.write(torrent);
    drop_staging(torrent);
    if (delivery.choices_changed) choices_changed(torrent);
    watch(torrent);
}

void SwarmEngine::end_delivery(Torrent& torrent) {
    const Work ended = std::exchange(torrent.work, Settled{});
    const auto* const delivery = std::get_if<Delivering>(&ended);
    if (delivery != nullptr && delivery->choices_changed) choices_changed(torrent);
}

void SwarmEngine::on(Torrent& torrent, const client::FilePlaceFailed& failed) {
    end_delivery(torrent);
    local_trouble(torrent, reason_of(failed.error_number),
                  fmt::format("cannot put a file into its place: {}", failed.why));
}

}  // namespace shoal::daemon
