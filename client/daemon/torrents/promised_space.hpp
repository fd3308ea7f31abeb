#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <variant>

#include "client/content/free_space.hpp"
#include "client/daemon/torrents/torrent.hpp"
#include "common/base/error.hpp"
#include "manifest/manifest.hpp"

namespace shoal::daemon {

/// The free space that downloads will still take, by file system. Without it fifty torrents that each fit
/// would fill the disk together, and none of them would end.
class PromisedSpace {
  public:
    struct Need {
        std::uint64_t file_system = 0;
        std::uint64_t bytes = 0;
        std::filesystem::path content;
        std::optional<manifest::Manifest> wanted;  ///< where its files are so few that a look is cheap
    };

    /// What the wanted files of a staged torrent will still take, or why that does not fit beside the others.
    /// @param begun  false: nothing of it is on the disk, and no file has to be looked at
    [[nodiscard]] std::variant<Need, client::NoSpaceError> ask(const Torrent& torrent,
                                                               const manifest::Manifest& facts, bool begun);
    void promise(TorrentNumber number, Need need);
    [[nodiscard]] bool has(TorrentNumber number) const { return needs_.contains(number); }
    /// After news of the torrent: what has come is not among the free space any more.
    void update(const Torrent& torrent);
    /// It is complete, or does not download any more.
    void release(TorrentNumber number);

  private:
    struct Disk {
        std::uint64_t promised = 0;  ///< of its needs and their notes
        std::optional<std::uint64_t> free_at_look;
    };

    void shrink(Need& need, std::uint64_t left);
    /// Small blobs are written before their news come. Until then their bytes count twice: as promised, and
    /// as no longer free.
    void look_at_files(std::uint64_t file_system);

    std::map<TorrentNumber, Need> needs_;
    std::map<std::uint64_t, Disk> disks_;  ///< by file system
};

}  // namespace shoal::daemon
