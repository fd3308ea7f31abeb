#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "client/daemon/api/torrent_view.hpp"

namespace shoal::daemon {

/// Finds, among thousands of torrents, the few whose content can lie where another one's does. It goes by
/// names alone: a candidate need not overlap, but what overlaps is a candidate.
class PlaceIndex {
  public:
    /// After each change of a torrent's folder or name. The same again costs a look.
    void put(TorrentNumber torrent, const std::string& folder, const std::string& name);
    void erase(TorrentNumber torrent);
    /// Torrents of the same name, and those whose place is inside or around this one's; perhaps the one that
    /// asks too.
    [[nodiscard]] std::vector<TorrentNumber> near(const std::string& folder, const std::string& name) const;

  private:
    struct Place {
        std::string folder;
        std::string name;
    };

    std::unordered_map<TorrentNumber, Place> places_;
    std::unordered_multimap<std::string, TorrentNumber> by_name_;
    std::map<std::string, std::size_t> folders_;  ///< with the number of torrents in each
};

}  // namespace shoal::daemon
