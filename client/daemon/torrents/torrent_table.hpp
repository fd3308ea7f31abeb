#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "client/daemon/torrents/place_index.hpp"
#include "client/daemon/torrents/torrent.hpp"

namespace shoal::daemon {

/// Every torrent of the daemon, by its number, its hashes and its path. A torrent stays where it is in
/// memory until it is erased. Its functions are many because one torrent is looked up by many names, and the
/// indexes of these names must change together.
class TorrentTable {
  public:
    using Map = std::map<TorrentNumber, std::unique_ptr<Torrent>>;

    Torrent& insert(std::unique_ptr<Torrent> torrent);
    /// `torrent` is gone then.
    void erase(const Torrent& torrent);
    /// It may be asked for by these, in hexadecimal digits; a v2 hash counts by its first 40 (BEP 52).
    /// @throws Error if another torrent with that hash has the same role, unless both are releases
    void name_hashes(Torrent& torrent, const std::vector<std::string>& hashes);
    /// After each change of the folder or the name in its record.
    void place_changed(const Torrent& torrent);

    /// @throws Error where there is none of that number
    [[nodiscard]] Torrent& at(TorrentNumber number);
    [[nodiscard]] const Torrent& at(TorrentNumber number) const;
    /// Null: there is none.
    [[nodiscard]] Torrent* find(TorrentNumber number);
    /// Returns the copies of a torrent: releases last, and otherwise in the order of their numbers.
    [[nodiscard]] std::vector<Torrent*> copies_of(std::string_view hash) const;
    /// Returns the first of them.
    [[nodiscard]] std::optional<TorrentNumber> find_hash(std::string_view hash) const;
    /// Returns the one in this directory that is no source, or null.
    [[nodiscard]] Torrent* copy_in(std::string_view hash, const std::string& folder) const;
    /// Returns another copy of the same torrent that `fits`, or null.
    [[nodiscard]] Torrent* other_copy(const Torrent& torrent,
                                      const std::function<bool(const Torrent&)>& fits) const;
    /// Others whose content may be where this one's is, by their names; see PlaceIndex.
    [[nodiscard]] std::vector<Torrent*> near(const Torrent& torrent) const;
    /// The first behind `number`, or the first of all. Not of an empty table.
    [[nodiscard]] Torrent& next_after(TorrentNumber number);
    [[nodiscard]] std::vector<TorrentNumber> numbers() const;
    /// See Engine::active_since.
    [[nodiscard]] std::vector<TorrentNumber> active_since(std::int64_t time) const;
    [[nodiscard]] std::size_t size() const { return torrents_.size(); }
    /// In the order of their numbers.
    [[nodiscard]] Map::const_iterator begin() const { return torrents_.begin(); }
    [[nodiscard]] Map::const_iterator end() const { return torrents_.end(); }

  private:
    Map torrents_;
    std::unordered_multimap<std::string, TorrentNumber> by_hash_;  ///< 40 digits
    PlaceIndex places_;
};

}  // namespace shoal::daemon
