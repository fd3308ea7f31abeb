#include "client/daemon/torrents/promised_space.hpp"

#include <algorithm>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/free_space.hpp"
#include "client/daemon/torrents/manifest_files.hpp"

namespace shoal::daemon {

std::variant<PromisedSpace::Need, Error> PromisedSpace::ask(const Torrent& torrent,
                                                            const manifest::Manifest& facts,
                                                            bool begun) const {
    const TorrentRecord& record = torrent.record;
    const auto free = client::FreeSpace::of(record.folder);
    if (!free) return Need{};
    Need need{free->file_system(), facts.total_size};
    if (begun || !record.file_choices.empty()) {
        manifest::Manifest wanted = facts;
        keep_wanted(wanted, record.file_choices);
        need.bytes = client::missing_space(wanted, torrent.content_path());
    }
    if (need.bytes == 0) return need;
    const auto sum = sums_.find(need.file_system);
    auto shortage = free->shortage(record.name, need.bytes, sum == sums_.end() ? 0 : sum->second,
                                   "make room, then 'shoal resume' it");
    if (shortage) return std::move(*shortage);
    return need;
}

void PromisedSpace::promise(TorrentNumber number, Need need) {
    release(number);
    needs_[number] = need;
    sums_[need.file_system] += need.bytes + client::kSpaceForNotes;
}

void PromisedSpace::update(const Torrent& torrent) {
    const auto found = needs_.find(torrent.number());
    if (found == needs_.end()) return;
    const client::TorrentActivity& activity = torrent.activity;
    if (activity.state != client::TorrentActivity::State::kDownloading) return;
    const std::uint64_t left = activity.wanted - std::min(activity.wanted, activity.wanted_done);
    const Need need = found->second;
    if (left < need.bytes) promise(torrent.number(), {need.file_system, left});
}

void PromisedSpace::release(TorrentNumber number) {
    const auto found = needs_.find(number);
    if (found == needs_.end()) return;
    const Need& need = found->second;
    if ((sums_.at(need.file_system) -= need.bytes + client::kSpaceForNotes) == 0)
        sums_.erase(need.file_system);
    needs_.erase(found);
}

}  // namespace shoal::daemon
