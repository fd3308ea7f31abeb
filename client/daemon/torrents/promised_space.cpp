#include "client/daemon/torrents/promised_space.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/free_space.hpp"

namespace shoal::daemon {

std::variant<PromisedSpace::Need, client::NoSpaceError> PromisedSpace::ask(const Torrent& torrent,
                                                                           const manifest::Manifest& facts,
                                                                           bool begun) {
    constexpr std::size_t kFewFiles = 16;
    const TorrentRecord& record = torrent.record;
    const auto free = client::FreeSpace::of(record.folder);
    if (!free) return Need{};
    if (torrent.destination.has_linked() && !record.have.empty()) {
        // Most files of such a release are complete, and counting its pieces avoids a stat for each.
        const auto missing =
            static_cast<std::uint64_t>(std::count(record.have.begin(), record.have.end(), false));
        const std::uint64_t at_most = std::min(facts.total_size, missing * facts.piece_size);
        if (at_most <= free->bytes()) return Need{free->file_system(), at_most, {}, std::nullopt};
    }
    Need need{free->file_system(), facts.total_size, torrent.destination.content_path(),
              torrent.destination.wanted(facts)};
    if (begun || !record.file_choices.empty()) need.bytes = client::missing_space(*need.wanted, need.content);
    if (need.wanted->files.size() > kFewFiles) need.wanted.reset();
    if (need.bytes == 0) return need;
    // A channel deletes older releases when its disk is full. A mere promise to others must not cause that.
    if (record.first) {
        if (auto shortage =
                free->shortage(record.name, need.bytes + client::kSpaceForNotes, 0, "free some space"))
            return std::move(*shortage);
        return need;
    }
    std::uint64_t promised = 0;
    if (const auto found = disks_.find(need.file_system); found != disks_.end()) {
        Disk& disk = found->second;
        const bool others_decide = need.bytes <= free->bytes() && need.bytes + disk.promised > free->bytes();
        if (others_decide && std::exchange(disk.free_at_look, free->bytes()) != free->bytes())
            look_at_files(need.file_system);
        promised = disk.promised;
    }
    if (auto shortage =
            free->shortage(record.name, need.bytes, promised, "free some space, then 'shoal resume' it"))
        return std::move(*shortage);
    return need;
}

void PromisedSpace::look_at_files(std::uint64_t file_system) {
    // Thousands may be refused one after the other, and each can ask for a look.
    constexpr int kMostLooks = 256;
    int looks = 0;
    for (auto& [number, need] : needs_) {
        if (need.file_system != file_system || !need.wanted || need.bytes == 0) continue;
        shrink(need, client::missing_space(*need.wanted, need.content));
        if (++looks == kMostLooks) return;
    }
}

void PromisedSpace::promise(TorrentNumber number, Need need) {
    release(number);
    disks_[need.file_system].promised += need.bytes + client::kSpaceForNotes;
    needs_.emplace(number, std::move(need));
}

void PromisedSpace::shrink(Need& need, std::uint64_t left) {
    if (left < need.bytes) disks_.at(need.file_system).promised -= std::exchange(need.bytes, left) - left;
}

void PromisedSpace::update(const Torrent& torrent) {
    const auto found = needs_.find(torrent.number());
    const client::TorrentActivity& activity = torrent.activity;
    if (found == needs_.end() || activity.state != client::TorrentActivity::State::kDownloading) return;
    shrink(found->second, activity.wanted - std::min(activity.wanted, activity.wanted_done));
}

void PromisedSpace::release(TorrentNumber number) {
    const auto found = needs_.find(number);
    if (found == needs_.end()) return;
    const Need& need = found->second;
    if ((disks_.at(need.file_system).promised -= need.bytes + client::kSpaceForNotes) == 0)
        disks_.erase(need.file_system);
    needs_.erase(found);
}

}  // namespace shoal::daemon
