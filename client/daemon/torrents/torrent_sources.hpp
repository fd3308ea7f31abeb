#pragma once

#include <string>
#include <vector>

namespace shoal::daemon {

/// The trackers and web seeds that a manifest or a magnet link names.
struct TorrentSources {
    std::vector<std::vector<std::string>> trackers;  ///< in tiers (BEP 12)
    std::vector<std::string> web_seeds;
    bool is_private = false;  ///< BEP 27; a magnet link does not show it

    /// Reads `manifest`, or `magnet` if that is empty. Text that is not a URL is left out. Throws Error
    /// (kBadTorrent).
    static TorrentSources read(const std::string& manifest, const std::string& magnet);

    [[nodiscard]] bool empty() const { return trackers.empty() && web_seeds.empty(); }
    [[nodiscard]] std::vector<std::string> tracker_urls() const;
    /// Returns those that `other` does not name, each of them once.
    [[nodiscard]] TorrentSources without(const TorrentSources& other) const;
    [[nodiscard]] TorrentSources followed_by(const TorrentSources& other) const;
    /// Returns the manifest with these sources instead of its own. Its info-hash stays the same.
    [[nodiscard]] std::string replace_in_manifest(const std::string& manifest) const;
    /// Returns the magnet link with these sources before its own.
    [[nodiscard]] std::string add_to_magnet(const std::string& magnet) const;
};

}  // namespace shoal::daemon
