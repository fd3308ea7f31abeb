#include "client/torrent/engine.hpp"

#include <algorithm>
#include <utility>

#include "common/text/units.hpp"

namespace shoal::client {

void Engine::add(Torrent& torrent, TorrentOwner& owner) {
    torrent.engine_ = this;
    torrent.owner_ = &owner;
    torrents_.push_back(torrent);
}

void Engine::forget(Torrent& torrent) {
    torrents_.erase(torrents_.iterator_to(torrent));
    joined_.erase(torrent.indexed_as_);
    std::erase(checking_, &torrent);
}

void Engine::join(Torrent& torrent, TorrentSpec spec, const manifest::Manifest* manifest) {
    torrent.transfer.join(swarm_, std::move(spec), manifest);
    joined_.erase(std::exchange(torrent.indexed_as_, torrent.transfer.id()));
    joined_[torrent.indexed_as_] = &torrent;
}

Torrent* Engine::find(TorrentId id) const {
    const auto found = joined_.find(id);
    return found != joined_.end() && found->second->transfer.id() == id ? found->second : nullptr;
}

void Engine::handle(const Event& event) {
    Torrent* const torrent = find(torrent_of(event));
    if (torrent == nullptr) return;  // it may have left while the event was under way
    torrent->owner_->guarded(*torrent, [&] {
        if (!std::visit([&](const auto& one) { return this->on(*torrent, one); }, event))
            torrent->owner_->on_event(*torrent, event);
    });
}

bool Engine::on(Torrent& torrent, const Finished& /*finished*/) {
    if (!torrent.owner_->finished(torrent)) return true;
    // An earlier flush to stable storage does not cover the new pieces.
    if (auto* const flushing = std::get_if<Flushing>(&torrent.work_)) flushing->stored = nullptr;
    if (torrent.await_flush()) torrent.transfer.expect_flush();
    return true;
}

bool Engine::on(Torrent& torrent, const Flushed& /*flushed*/) {
    if (!torrent.transfer.flushed()) return true;
    if (torrent.is<Stopping>())
        swarm_.request_resume_data(torrent.transfer.id());
    else if (torrent.is<Flushing>())
        torrent.owner_->deliver(torrent);
    return true;
}

bool Engine::on(Torrent& torrent, const TorrentFailed& failure) {
    if (failure.writes_lost) return false;
    if (torrent.is<Stopping>() || torrent.is<Inspecting>()) return true;
    if (failure.content_changed && torrent.owner_->serves(torrent)) {
        // One change fails many reads, and some of them are reported only after the recheck.
        const std::string seen = torrent.was_rechecked_ && !failure.damaged_piece
                                     ? torrent.watch->changed(torrent.watch->files())
                                     : failure.path + " " + failure.why;
        if (!seen.empty()) {
            torrent.owner_->content_changed(torrent, seen, failure.damaged_piece.has_value());
            return true;
        }
    } else if (!torrent.is<Delivering>()) {
        return Transfer::suggests_damage(failure) && repair_if_damaged(torrent);
    }
    // The read was late, or has met the very moment of the delivery.
    swarm_.retry(torrent.transfer.id());
    return true;
}

bool Engine::on(Torrent& torrent, const PieceRejected& rejected) {
    if (torrent.transfer.suggests_damage(rejected) && repair_if_damaged(torrent)) return true;
    if (torrent.is<Stopping>() || !torrent.transfer.piece_rejected(rejected.piece)) return false;
    torrent.owner_->warn(torrent, "the torrent's chunk index is wrong: downloading whole pieces instead");
    torrent.transfer.leave();
    torrent.end_work();
    torrent.owner_->rejoin(torrent, std::nullopt);
    return true;
}

bool Engine::on(Torrent& torrent, const WebSeedFailed& failure) const {
    torrent.transfer.web_seed_failed(failure, now());
    return true;
}

void Engine::check_pieces(Torrent& torrent, const std::string& bytes, const manifest::Manifest& manifest) {
    torrent.transfer.start_check(bytes, manifest);
    if (torrent.transfer.check() != nullptr) await_check(torrent);
}

bool Engine::is_intact(Torrent& torrent, const std::string& bytes, const manifest::Manifest& manifest) {
    const Transfer::Files files = torrent.transfer.check_for_delivery(bytes, manifest);
    if (files == Transfer::Files::kDamaged) repair(torrent);
    if (files == Transfer::Files::kHashing) {
        torrent.begin(Flushing{});
        await_check(torrent);
    }
    return files == Transfer::Files::kIntact;
}

bool Engine::repair_if_damaged(Torrent& torrent) {
    if (!torrent.transfer.record().needs_delivery() || !(torrent.is<Settled>() || torrent.is<Flushing>()))
        return false;
    const auto manifest = torrent.owner_->manifest_of(torrent);
    if (!manifest || !torrent.transfer.is_damaged(*manifest)) return false;
    repair(torrent);
    return true;
}

void Engine::repair(Torrent& torrent, const std::string& what) {
    torrent.owner_->warn(
        torrent, what + " of the unfinished download changed on disk: downloading the missing pieces again");
    torrent.end_work();
    torrent.owner_->rejoin(torrent, torrent.transfer.leave_damaged());
}

void Engine::stop(Torrent& torrent) {
    swarm_.pause(torrent.transfer.id());
    torrent.transfer.flush();
    torrent.begin(Stopping{});
}

void Engine::await_check(Torrent& torrent) {
    if (!std::ranges::contains(checking_, &torrent)) checking_.push_back(&torrent);
}

void Engine::poll_checks() {
    BackgroundCheck::ended_event().take();
    std::vector<Torrent*> ended = checking_;
    std::erase_if(ended, [](const Torrent* torrent) {
        const BackgroundCheck* const check =
            torrent->is<Inspecting>() ? torrent->inspection()->check.get() : torrent->transfer.check();
        return check != nullptr && !check->has_ended();
    });
    // The step of one torrent may destroy another.
    for (Torrent* const torrent : ended)
        if (std::erase(checking_, torrent) > 0)
            torrent->owner_->guarded(*torrent, [&] { poll_check(*torrent); });
}

void Engine::poll_check(Torrent& torrent) {
    using Files = Transfer::Files;
    if (const Inspecting* const inspection = torrent.inspection()) {
        if (inspection->check && !inspection->check->has_ended()) return await_check(torrent);
        return torrent.owner_->inspected(torrent, std::get<Inspecting>(torrent.end_work()));
    }
    if (torrent.transfer.check() == nullptr || torrent.is<Stopping>()) return;
    const Files files = torrent.is<Relocating>() ? Files::kHashing : torrent.transfer.poll_check();
    if (files == Files::kHashing) return await_check(torrent);
    if (files == Files::kDamaged)
        return repair(torrent, count_of(torrent.transfer.files()->lost_pieces(), "piece"));
    torrent.owner_->pieces_checked(torrent);
    if (torrent.is<Flushing>()) torrent.transfer.flush();
}

std::size_t Engine::check_files(Torrent& torrent, std::size_t max_files) {
    if (!torrent.watch || torrent.is<Inspecting>() || !torrent.owner_->is_in_use(torrent)) return 0;
    const std::size_t files = std::min(max_files, torrent.watch->files());
    torrent.owner_->guarded(torrent, [&] {
        if (const std::string seen = torrent.watch->changed(files); !seen.empty())
            torrent.owner_->content_changed(torrent, seen, false);
    });
    return files;
}

void Engine::poll_files(std::size_t max_files, std::size_t max_torrents) {
    for (std::size_t turn = 0; turn < std::min(max_torrents, torrents_.size()) && max_files > 0; ++turn) {
        torrents_.splice(torrents_.end(), torrents_, torrents_.begin());
        max_files -= check_files(torrents_.back(), max_files);
    }
}

void Engine::inspect(Torrent& torrent, Inspecting inspection, BackgroundCheck::Work work) {
    if (torrent.transfer.is_joined()) swarm_.pause(torrent.transfer.id());
    if (work) inspection.check = std::make_unique<BackgroundCheck>(std::move(work));
    torrent.begin(std::move(inspection));
    await_check(torrent);
}

bool Engine::serve_again(Torrent& torrent, Inspecting& ended) {
    if (!ended.check) return false;
    CheckResult result = ended.check->take();
    if (!result.differs.empty() || !result.stamps) {
        ended.change += ", " + result.differs;
        return false;
    }
    *torrent.watch = std::move(*result.stamps);
    torrent.watch->ignore_empty_files();
    torrent.was_rechecked_ = true;
    swarm_.retry(torrent.transfer.id());
    return true;
}

Error changed_while_seeded(const std::filesystem::path& content, const std::string& change) {
    return {ExitCode::kMismatch, content.string(), "changed while it was being seeded: " + change,
            "create a new torrent, or restore the original content"};
}

}  // namespace shoal::client
