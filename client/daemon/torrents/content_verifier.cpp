#include "client/daemon/torrents/content_verifier.hpp"

#include <fmt/format.h>

#include <utility>

#include "client/content/existing_content.hpp"
#include "client/daemon/torrents/start_request.hpp"

namespace shoal::daemon {
namespace {

std::string source_changed(const Torrent& torrent, const std::string& difference) {
    return fmt::format(
        "the published source {} has changed{}{}. Restore it and resume the torrent, or publish "
        "a copy of the same content",
        torrent.destination.path().string(), difference.empty() ? "" : ": ", difference);
}

}  // namespace

void ContentVerifier::verify(Torrent& torrent) {
    if (!torrent.has_metadata) throw Error(ExitCode::kUsage, torrent.record.name, "has no metadata yet");
    if (torrent.is<Copying>() || torrent.is<FinishingMove>()) return;  // all of it is read after that
    if (torrent.record.is_displaced()) {
        StartRequest(parts_, starter_).start(torrent);  // which checks all of it first
    } else if (torrent.is<Delivering>() || torrent.is<Relocating>()) {
        torrent.verify_after_delivery = true;  // the record and the swarm do not have the final names yet
    } else if (!torrent.record.is_staged()) {
        const Inspecting* const running = torrent.inspection();
        starter_.inspect(
            torrent, {running != nullptr ? running->change : "",
                      running != nullptr ? running->is_routine : torrent.owns_place(), torrent.match(true)});
    } else if (!torrent.record.may_replace() && client::is_there(torrent.destination.path())) {
        starter_.look_at_destination(torrent);
    } else if (!torrent.is<Standby>()) {
        starter_.restart(torrent);
    }
}

void ContentVerifier::content_changed(Torrent& torrent, const std::string& seen) {
    log::warning("content changed while it was served",
                 {torrent.log_id(), torrent.log_name(), {"seen", seen}});
    if (torrent.watch) torrent.last_watch = std::move(torrent.watch);
    // Reading all of a source cannot clear a file that is missing or has another size.
    if (!torrent.is_source() || parts_.places.difference(torrent, torrent.match()).empty())
        return starter_.inspect(torrent, {.change = seen, .match = torrent.match()});
    starter_.withdraw(torrent);
    parts_.outcomes.fail(torrent, TroubleReason::kContentChanged, source_changed(torrent, seen));
}

void ContentVerifier::damage_found(Torrent& torrent, const std::string& seen) {
    record_damage(torrent, seen);
    content_changed(torrent, seen);
}

void ContentVerifier::record_damage(Torrent& torrent, const std::string& seen) {
    if (!torrent.watch || !torrent.watch->changed(torrent.watch->files()).empty()) return;
    if (parts_.places.find_link(torrent)) return;  // the stamps say nothing about its target
    ++damaged_pieces_;
    if (torrent.trusted_by_mark && torrent.record.role == TorrentRole::kDownload) return;
    torrent.damage = seen;
    torrent.watch.reset();  // the next release must not trust these stamps
    if (torrent.record.role != TorrentRole::kRelease) return;
    // Other releases of the channel, and other copies of this one, may have hard links to the same file.
    for (const auto& entry : parts_.torrents) {
        Torrent& other = *entry.second;
        if (&other == &torrent || other.record.role != TorrentRole::kRelease ||
            (other.record.settings.labels != torrent.record.settings.labels &&
             other.record.hash != torrent.record.hash))
            continue;
        parts_.outcomes.guarded(other, [&] {
            if (other.watch && other.owns_place())
                verify(other);
            else if (other.record.is_staged() && other.destination.has_linked() && other.is<Settled>() &&
                     other.transfer.is_joined())
                client::Engine::repair(other);
            else if (other.record.is_staged())
                other.verify_after_delivery = true;
        });
    }
}

ContentCheck ContentVerifier::prepare_check(TorrentNumber number) {
    const Torrent* const torrent = parts_.torrents.find(number);
    if (torrent == nullptr) return {};
    const TorrentView view = parts_.views.view(number);
    if (!view.displaced && content_was_changed(view))
        throw Error(ExitCode::kMismatch, view.damage.empty() ? view.trouble_text : view.damage, "");
    auto bytes = parts_.store.manifest(number);
    if (!bytes || view.done_at == 0 || view.displaced || torrent->record.needs_delivery())
        throw Error(ExitCode::kFailed,
                    view.displaced ? "another torrent has replaced it" : "it is not complete", "");

    const std::filesystem::path path = torrent->destination.path();
    manifest::Manifest wanted = torrent->destination.wanted(manifest::parse_manifest(*bytes, view.name));
    auto find_damage = [path, bytes = std::move(*bytes),
                        wanted = std::move(wanted)](const std::stop_token& stop) {
        const std::string differs =
            client::difference(bytes, wanted, path, manifest::Match::kBytes,
                               [&](const manifest::CreateProgress&) { return !stop.stop_requested(); });
        return differs.empty() ? differs : path.string() + ": " + differs;
    };
    const auto repair = [this, number, path](const std::string& damage) {
        Torrent* const same = parts_.torrents.find(number);
        if (same == nullptr || same->destination.path() != path || same->is<Relocating>()) return false;
        if (same->owns_place() && (same->transfer.is_joined() || same->is<Standby>()))
            parts_.outcomes.guarded(*same, [&] { damage_found(*same, damage); });
        return true;
    };
    return {std::move(find_damage), repair};
}

void ContentVerifier::content_touched(Torrent& torrent) {
    const bool release = torrent.record.role == TorrentRole::kRelease && torrent.watch;
    if (const std::string differs = release ? parts_.places.difference(torrent, torrent.match()) : "";
        !differs.empty())
        return content_changed(torrent, differs);
    if (torrent.watch) {
        torrent.watch->expect_new_ctimes();
        torrent.first_stamps = std::move(torrent.watch);
    }
    parts_.places.watch(torrent);
}

void ContentVerifier::inspected(Torrent& torrent, const Inspecting& inspection) {
    TorrentRecord& record = torrent.record;
    const bool lost_power = std::exchange(torrent.lost_power, false);
    parts_.queue.over(torrent);
    torrent.reset_activity();
    client::CheckResult found = inspection.check->take();
    std::string bytes = parts_.store.manifest(record.number).value_or("");
    if (!found.layers.empty()) {
        bytes = manifest::add_piece_layers(bytes, found.layers, record.name);
        parts_.store.save_manifest(record.number, bytes);
    }
    const manifest::Manifest facts = manifest::parse_manifest(bytes, record.name);
    record.have = std::move(found.pieces);
    torrent.show_pieces(facts);
    parts_.saver.touch(torrent);
    const bool complete = torrent.activity.wanted_done == torrent.activity.wanted;
    // A new download is the remedy for a file with a bad sector.
    if (!complete && found.unreadable && !(record.may_replace() && found.unreadable->error_number() == EIO))
        throw Error(*found.unreadable);
    const std::string differs = complete || inspection.change.empty()
                                    ? torrent.destination.compare_tree(facts, inspection.match)
                                    : "";
    if (!complete && inspection.is_routine)
        record_damage(torrent, torrent.destination.path().string() + " is damaged");
    torrent.watch.reset();
    if (!complete && torrent.damage.empty() && parts_.places.only_lacks_files(torrent, facts, record.have)) {
        torrent.destination.accept(false);
        torrent.destination.stage_missing_files(facts, client::whole_files(facts, record.have));
        parts_.saver.write(torrent);  // before anything of them is written
        return starter_.join(torrent, bytes, true);
    }
    // A delivered file was flushed, but the rest of its first and last piece may be lost.
    const auto is_elsewhere = [&](std::uint32_t file) { return !record.is_placed(file); };
    if (!complete && lost_power && record.is_partial() &&
        parts_.places.only_lacks_files(torrent, facts,
                                       client::either(record.have, client::pieces_of(facts, is_elsewhere))))
        return starter_.begin_update(torrent);
    if (!complete || !differs.empty()) return reject(torrent, inspection.change, differs);
    if (!inspection.change.empty())
        log::info("content is the same as before", {torrent.log_id(), torrent.log_name()});
    if (const Torrent* const owner = parts_.places.other_owner(torrent))
        log::info("content is the same as another torrent's", {{"path", torrent.destination.path().string()},
                                                               torrent.log_id(),
                                                               {"other", std::to_string(owner->number())}});
    torrent.damage.clear();
    torrent.destination.accept(true);
    torrent.first_stamps = std::make_unique<client::ContentWatch>(std::move(*found.stamps));
    const std::uint64_t wanted = torrent.activity.wanted;
    torrent.show_idle(wanted, parts_.clock());
    parts_.places.watch(torrent, &facts);
    starter_.join(torrent, bytes, true);
    if (torrent.transfer.is_joined()) torrent.show_idle(wanted, parts_.clock());
}

void ContentVerifier::reject(Torrent& torrent, const std::string& change, const std::string& differs) {
    if (torrent.is_source())
        return parts_.outcomes.fail(torrent, TroubleReason::kContentChanged,
                                    source_changed(torrent, change.empty() ? differs : change));
    // Its follower repairs a release, which is read-only.
    if (!torrent.damage.empty() && torrent.record.role == TorrentRole::kRelease)
        return parts_.outcomes.fail(torrent, TroubleReason::kContentChanged, torrent.damage);
    if (!torrent.damage.empty()) {
        log::warning("content is damaged: repairing it",
                     {torrent.log_id(), torrent.log_name(), {"seen", std::exchange(torrent.damage, {})}});
        return starter_.begin_update(torrent);
    }
    if (torrent.record.may_replace() && !parts_.places.find_link(torrent))
        return starter_.begin_update(torrent);
    if (const Torrent* const owner = parts_.places.other_owner(torrent)) {
        return parts_.outcomes.fail(
            torrent, TroubleReason::kPlaceTaken,
            fmt::format("{} is the content of torrent {} ({}): start this one again to "
                        "replace that content when the download is complete, which stops the other torrent",
                        torrent.destination.path().string(), owner->record.number, owner->record.name));
    }
    if (!change.empty())
        return parts_.outcomes.fail(torrent, TroubleReason::kContentChanged,
                                    fmt::format("content changed: {}. Restore the old content, or resume the "
                                                "torrent to download it again and replace the changed files",
                                                differs.empty() ? change : differs));
    // Somebody else's file under our name: only the user can say that it may be overwritten.
    parts_.outcomes.fail(
        torrent, TroubleReason::kPlaceTaken,
        fmt::format("{} already exists with different content{}: move it away, or resume the "
                    "torrent to replace the files that differ once the download is complete",
                    torrent.destination.content_path().string(),
                    differs.empty() ? "" : " (" + differs + ")"));
}

void ContentVerifier::delivery_advanced(Torrent& torrent) {
    if (std::exchange(torrent.verify_after_delivery, false)) verify(torrent);
}

}  // namespace shoal::daemon
