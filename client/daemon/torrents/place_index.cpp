#include "client/daemon/torrents/place_index.hpp"

#include <algorithm>
#include <filesystem>

namespace shoal::daemon {
namespace {

bool has_element(const std::filesystem::path& folder, const std::string& name) {
    return std::ranges::contains(folder, std::filesystem::path(name));
}

}  // namespace

void PlaceIndex::put(TorrentNumber torrent, const std::string& folder, const std::string& name) {
    const auto known = places_.find(torrent);
    if (known != places_.end() && known->second.folder == folder && known->second.name == name) return;
    erase(torrent);
    places_[torrent] = {folder, name};
    by_name_.emplace(name, torrent);
    ++folders_[folder];
}

void PlaceIndex::erase(TorrentNumber torrent) {
    const auto known = places_.find(torrent);
    if (known == places_.end()) return;
    const auto [begin, end] = by_name_.equal_range(known->second.name);
    by_name_.erase(std::find_if(begin, end, [&](const auto& entry) { return entry.second == torrent; }));
    const auto folder = folders_.find(known->second.folder);
    if (--folder->second == 0) folders_.erase(folder);
    places_.erase(known);
}

std::vector<TorrentNumber> PlaceIndex::near(const std::string& folder, const std::string& name) const {
    std::vector<TorrentNumber> found;
    const auto add_named = [&](const std::string& one) {
        const auto [begin, end] = by_name_.equal_range(one);
        for (auto entry = begin; entry != end; ++entry) found.push_back(entry->second);
    };
    add_named(name);
    for (const std::filesystem::path& above : std::filesystem::path(folder)) add_named(above.string());
    // Torrents have few folders together; only where one of them is inside this place all are looked at.
    const bool inside = std::any_of(folders_.begin(), folders_.end(),
                                    [&](const auto& entry) { return has_element(entry.first, name); });
    if (inside) {
        for (const auto& [torrent, place] : places_)
            if (has_element(place.folder, name)) found.push_back(torrent);
    }
    std::sort(found.begin(), found.end());
    found.erase(std::unique(found.begin(), found.end()), found.end());
    return found;
}

}  // namespace shoal::daemon
