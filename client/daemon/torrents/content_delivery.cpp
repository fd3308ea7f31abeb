#include "client/daemon/torrents/content_delivery.hpp"

#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/finish_tree.hpp"
#include "client/content/link_check.hpp"

namespace shoal::daemon {

ContentDelivery::ContentDelivery(StateStore& store, client::Swarm& swarm, StateSaver& saver,
                                 ContentPlaces& places, StagingPool& staging, TorrentOutcomes& outcomes,
                                 TorrentStarter& starter, const SessionSettings& settings, Clock clock)
    : store_(store),
      swarm_(swarm),
      saver_(saver),
      places_(places),
      staging_(staging),
      outcomes_(outcomes),
      starter_(starter),
      settings_(settings),
      clock_(std::move(clock)) {}

void ContentDelivery::choices_changed(Torrent& torrent) {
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
        ContentPlaces::note_placed(torrent, *facts, whole);
        if (torrent.awaits_files()) staging_.open(torrent);
        // Before anything of them is written: a daemon that is killed must know that they are not complete.
        saver_.write(torrent);
        if (torrent.record.placed != before)
            swarm_.place_files(torrent.swarm_id, places_.hidden_paths(torrent, *facts));
    }
    swarm_.choose_files(torrent.swarm_id, torrent.record.file_choices);
    if (!facts) return;
    if (torrent.awaits_files()) return request_flush(swarm_, torrent);
    torrent.watch.reset();
    places_.watch(torrent);
}

void ContentDelivery::flushed(Torrent& torrent) {
    // An earlier flush does not cover what was chosen and downloaded since.
    if (torrent.flushes > 0 && --torrent.flushes > 0) return;
    if (!torrent.is<Flushing>()) return;
    torrent.work = Settled{};
    // Others were chosen meanwhile: it is told again when these are there too. Where nobody ever chose, and
    // no check is under way, the swarm said so itself.
    const bool chosen = !torrent.record.file_choices.empty();
    const bool looking = torrent.look == Look::kAgain || torrent.look == Look::kJoiningToVerify;
    if ((chosen || looking) && !places_.has_all_wanted(torrent)) return;
    if (!torrent.record.staged) {
        if (torrent.record.foreign && !places_.difference(torrent).empty()) return;
        if (!torrent.awaits_files()) return announce_done(torrent);
        if (!torrent.record.foreign) deliver_awaited(torrent);
        return;
    }
    const bool delivered =
        torrent.staging->finish_delivery(torrent.record.name) == client::StagingFolder::Delivery::kOver;
    if (!delivered && client::is_there(torrent.place()) && !torrent.record.replaces)
        return fail_occupied(torrent, torrent.place());
    std::error_code error;
    if (std::filesystem::is_symlink(torrent.place(), error)) throw client::link_error(torrent.place());
    torrent.work = delivered ? Delivering{} : deliver(torrent);
    swarm_.move(torrent.swarm_id, torrent.record.folder);
}

Delivering ContentDelivery::deliver(Torrent& torrent) {
    const TorrentRecord& record = torrent.record;
    const client::OldContent old = old_content(record);
    places_.require_replaceable(torrent);
    Delivering delivery;
    delivery.facts = std::make_unique<manifest::Manifest>(
        manifest::parse_manifest(store_.manifest(record.number).value_or(""), record.name));
    const manifest::Manifest wanted = wanted_part(*delivery.facts, torrent);
    client::require_same_stamps(torrent.linked);
    client::finish_tree(wanted, torrent.content_path(),
                        torrent.wants_all() ? manifest::Match::kExact : manifest::Match::kTree);
    take_over_place(torrent);
    if (torrent.wants_all()) {
        torrent.staging->deliver(record.name, old, client::Durable::kLater);
        return delivery;
    }
    for (std::size_t file = 0; file < torrent.files; ++file) delivery.placed.push_back(torrent.wants(file));
    std::vector<std::string> files;
    for (const manifest::FileEntry& file : wanted.files) files.push_back(file.path);
    torrent.staging->deliver_files(record.name, files, old);
    return delivery;
}

void ContentDelivery::take_over_place(Torrent& torrent) {
    // The owners give up first: a daemon that is killed in between has nobody who writes there.
    while (Torrent* const owner = places_.other_owner(torrent)) {
        starter_.leave(*owner);
        owner->record.displaced = true;
        owner->activity = {};  // nothing of it is there any more
        owner->activity.paused = true;
        owner->activity.wanted = owner->size;
        saver_.write(*owner);
        // Somebody wanted it so: that is no trouble, but it is told.
        owner->trouble = TroubleKind::kNone;
        owner->trouble_text = ContentPlaces::not_its_own(*owner, torrent).what();
        log::info("content taken over", {{"path", torrent.place().string()},
                                         {"by", std::to_string(torrent.record.number)},
                                         {"from", std::to_string(owner->record.number)}});
    }
    torrent.record.foreign = false;
}

bool ContentDelivery::content_moved(Torrent& torrent, const Delivering& delivery) {
    torrent.record.staged = torrent.record.replaces = false;
    std::vector<client::StampedFile>().swap(torrent.linked);
    torrent.record.placed = delivery.placed;
    if (torrent.record.file_choices.empty()) {
        // A client that waits for the content need not wait for the next activity report.
        torrent.activity.state = Torrent::State::kFinished;
        torrent.activity.done = torrent.activity.wanted_done = torrent.activity.wanted = torrent.size;
    }
    if (delivery.facts && !delivery.placed.empty())
        swarm_.place_files(torrent.swarm_id, ContentPlaces::hidden_paths(torrent, *delivery.facts));
    announce_done(torrent, delivery.facts.get());
    staging_.retire(torrent);
    if (!delivery.choices_changed) return torrent.watch != nullptr;
    staging_.flush_state();  // the staging directory is needed again
    choices_changed(torrent);
    return false;
}

void ContentDelivery::deliver_awaited(Torrent& torrent) {
    const TorrentRecord& record = torrent.record;
    const auto facts = facts_of(store_, torrent);
    if (!facts || !torrent.staging) return;
    Delivering delivery;
    manifest::Manifest awaited;
    std::vector<std::string> files;
    std::map<std::uint32_t, std::string> paths;
    for_each_file(*facts, [&](std::uint32_t number, const manifest::FileEntry& file) {
        delivery.placed.push_back(torrent.placed(number) || torrent.wants(number));
        if (torrent.placed(number) || !torrent.wants(number)) return;
        awaited.files.push_back(file);
        files.push_back(file.path);
        paths[number] = record.name + "/" + file.path;
    });
    using Delivery = client::StagingFolder::Delivery;
    const bool delivered = torrent.staging->finish_delivery(record.name) == Delivery::kOver &&
                           torrent.staging->noted_files() == files;
    if (!delivered) {
        // The swarm may not have received the choice yet; then the next check finds them.
        const std::filesystem::path staged = torrent.staging->content(record.name);
        if (!manifest::compare_tree(awaited, staged, manifest::Match::kBytes).empty()) return;
        if (const Torrent* const source = places_.source_at(torrent)) throw source_is_read_only(*source);
        client::finish_tree(awaited, staged, manifest::Match::kTree);
        if (const auto link = client::link_in_the_way(record.folder, {}, *facts))
            throw client::link_error(*link);
        for (const std::string& file : files) {
            if (!record.replaces && client::is_there(torrent.place() / file))
                return fail_occupied(torrent, torrent.place() / file);
        }
        torrent.staging->deliver_files(record.name, files, old_content(record));
    }
    if (torrent.wants_all()) client::create_tree_entries(*facts, torrent.place());
    delivery.files = paths.size();
    torrent.work = std::move(delivery);
    swarm_.place_files(torrent.swarm_id, paths);
}

void ContentDelivery::file_placed(Torrent& torrent, const client::FilePlaced& placed) {
    // Ignore files that went the other way, into the staging directory.
    auto* const active = std::get_if<Delivering>(&torrent.work);
    if (active == nullptr || active->files == 0 || !placed.path.starts_with(torrent.record.name + "/"))
        return;
    if (--active->files > 0) return;
    Delivering delivery = std::get<Delivering>(std::exchange(torrent.work, Settled{}));
    torrent.set_placed(std::move(delivery.placed));
    torrent.record.replaces = false;
    torrent.watch.reset();
    log::info("newly selected files delivered", {torrent.log_id(), torrent.log_name()});
    announce_done(torrent);
    saver_.write(torrent);
    StagingPool::drop(torrent);
    if (delivery.choices_changed) choices_changed(torrent);
    places_.watch(torrent);
}

void ContentDelivery::abort(Torrent& torrent) {
    const Work ended = std::exchange(torrent.work, Settled{});
    const auto* const delivery = std::get_if<Delivering>(&ended);
    if (delivery != nullptr && delivery->choices_changed) choices_changed(torrent);
}

void ContentDelivery::fail_occupied(Torrent& torrent, const std::filesystem::path& path) {
    outcomes_.fail(torrent, TroubleReason::kPlaceTaken,
                   path.string() +
                       " appeared while it was downloaded: move it away, or start the torrent again to have "
                       "it replaced");
}

void ContentDelivery::announce_done(Torrent& torrent, const manifest::Manifest* facts) {
    const bool first_time = torrent.record.done_at == 0;
    if (first_time) {
        torrent.record.done_at = clock_();
        torrent.record.hook_owed = settings_.options().done_hook;
    }
    if (!torrent.watch) places_.watch(torrent, facts);
    // Before the hidden folder goes, see StagingPool: a daemon that is killed then must find the content
    // where it is. What the session knows follows, in most cases before that is written.
    saver_.write_soon(torrent);
    if (!StateSaver::knows_all(torrent)) saver_.save_now(torrent);
    if (first_time) log::info("torrent done", {torrent.log_id(), torrent.log_name()});
    if (!torrent.record.hook_owed || std::exchange(torrent.hook_noticed, true)) return;
    if (!first_time)
        log::info("running the pending hook of a completed torrent", {torrent.log_id(), torrent.log_name()});
    outcomes_.notify(TorrentNotice::Kind::kDone, torrent);
}

client::OldContent ContentDelivery::old_content(const TorrentRecord& record) const {
    if (!record.replaces) return client::OldContent::kRefuse;
    return record.keep_old || settings_.options().keep_old ? client::OldContent::kKeep
                                                           : client::OldContent::kRemove;
}

}  // namespace shoal::daemon
