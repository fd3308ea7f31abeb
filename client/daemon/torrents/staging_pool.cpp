#include "client/daemon/torrents/staging_pool.hpp"

#include <iterator>
#include <utility>

#include "common/base/error.hpp"

namespace shoal::daemon {
namespace {

void remove_staging(client::StagingFolder& staging) {
    try {
        staging.remove();
    } catch (const Error& failure) {
        log::warning("cannot remove the staging directory", {{"why", failure.what()}});
    }
}

}  // namespace

StagingPool::StagingPool(StateSaver& saver, const JoinQueue& queue) : saver_(saver), queue_(queue) {}

void StagingPool::open(Torrent& torrent) {
    if (torrent.destination.holds_staging()) return;
    torrent.destination.exchange_staging();
    auto staging = std::make_unique<client::StagingFolder>(torrent.record.folder, torrent.record.hash);
    bool open = false;
    while (!open && !spares_.empty()) {
        const std::unique_ptr<client::StagingFolder> spare = std::move(spares_.back());
        spares_.pop_back();
        open = staging->open_with(*spare);
        if (!open) remove_staging(*spare);
    }
    if (!open) staging->open();
    torrent.destination.exchange_staging(std::move(staging));
}

void StagingPool::flush_state() {
    if (!saver_.flush()) return;
    // Now the state says where their content is.
    if (queue_.has_waiting() && spares_.size() < JoinQueue::kUnderWay) {
        spares_.insert(spares_.end(), std::make_move_iterator(delivered_.begin()),
                       std::make_move_iterator(delivered_.end()));
    } else {
        for (const std::unique_ptr<client::StagingFolder>& staging : delivered_) remove_staging(*staging);
    }
    delivered_.clear();
}

void StagingPool::remove_spares() {
    for (const std::unique_ptr<client::StagingFolder>& staging : spares_) remove_staging(*staging);
    spares_.clear();
}

void StagingPool::drop(Torrent& torrent) {
    if (const auto staging = torrent.destination.exchange_staging()) remove_staging(*staging);
}

void StagingPool::remove_leftovers(const Torrent& torrent) {
    try {
        torrent.destination.staging_layout().remove_leftovers();
    } catch (const Error& failure) {
        log::warning("cannot remove the staging directory", {{"why", failure.what()}});
    }
}

}  // namespace shoal::daemon
