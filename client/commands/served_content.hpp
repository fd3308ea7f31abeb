#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "client/commands/common_options.hpp"
#include "client/commands/report.hpp"
#include "client/commands/seeding.hpp"
#include "client/content/content_watch.hpp"
#include "client/swarm/events.hpp"
#include "client/swarm/swarm.hpp"
#include "client/swarm/torrent_spec.hpp"
#include "common/posix/stop_signal.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

/// For Swarm::add: content that is known to be complete.
TorrentSpec complete_content(const CommonOptions& common, const SeedingOptions& options,
                             std::uint32_t pieces);

/// The content that is served, and whether it is still what was verified.
class ServedContent {
  public:
    /// All must outlive it.
    ServedContent(Report& report, const ContentFacts& facts, const SeedingOptions& options,
                  const StopSignal& stop);
    /// The same, of a manifest that was read already.
    ServedContent(Report& report, const ContentFacts& facts, const SeedingOptions& options,
                  const StopSignal& stop, const manifest::Manifest& manifest);

    /// Looks at some of its files, and reads all of them where one is not as it was. Throws Error (kMismatch)
    /// where it is not the content any more.
    void look(Swarm& swarm, TorrentId torrent);
    /// What the swarm failed with: throws it, unless all was read and is still the same.
    void failed(Swarm& swarm, const TorrentFailed& failure);

  private:
    /// @param seen  what makes us doubt
    void verify(Swarm& swarm, TorrentId torrent, const std::string& seen);

    Report& report_;
    const ContentFacts& facts_;
    const std::string& manifest_bytes_;
    std::filesystem::path path_;
    const StopSignal& stop_;
    ContentWatch watch_;
};

}  // namespace shoal::client
