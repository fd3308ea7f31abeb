#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/receive/destination.hpp"
#include "client/swarm/reannounce_rule.hpp"
#include "client/swarm/swarm.hpp"
#include "client/webseed/web_seeds.hpp"

namespace shoal::client {

/// Connects a Destination to a Swarm: it adds and removes the torrent, and handles its metadata, web seeds,
/// announces and flushes. Its owner queues it, stores its progress and passes its events on.
class Transfer {
  public:
    explicit Transfer(Destination& destination) : destination_(destination) {}

    /// 0 while it is not in a swarm.
    [[nodiscard]] TorrentId id() const { return id_; }
    [[nodiscard]] bool is_joined() const { return id_ != 0; }

    /// Validates the metadata that a peer sent. Throws Error (kBadTorrent) if it is unsafe.
    static manifest::Manifest validate(const MetadataReceived& metadata, const std::string& label);
    /// Takes the result of Destination::reuse_job() for the next join(). Returns the verified pieces.
    std::vector<bool> start_from(ReusedContent reused);
    [[nodiscard]] bool has_reused() const { return blocks_.has_value(); }
    /// Adds the torrent, or lets one that has joined by its magnet link go on to the content.
    /// @param swarm     outlives this object
    /// @param spec      its paths and file choices come from the destination
    /// @param manifest  the parsed `spec.manifest`; null for a magnet link
    void join(Swarm& swarm, TorrentSpec spec, const manifest::Manifest* manifest = nullptr);
    void leave(bool delete_content = false);

    void start_web_seeds(webseed::WebSeedWatch& watch, const std::string& manifest_bytes,
                         const manifest::Manifest& manifest, WebSeeds::OnFailure on_failure,
                         WebSeeds::TimePoint now);
    void stop_web_seeds() { web_seeds_.reset(); }
    /// Null unless they are started.
    [[nodiscard]] WebSeeds* web_seeds() const { return web_seeds_.get(); }
    /// Announces ahead of time if the ReannounceRule says so.
    void ask_for_peers(ReannounceRule::Duration without_progress, bool trackers_failed);
    /// Returns true if the piece had blocks of an older version, so that the chunk index is wrong. The owner
    /// then leaves and joins again, which also clears the peers that sent the other blocks from blame.
    [[nodiscard]] bool piece_rejected(std::uint32_t piece);

    void flush();
    /// Counts the Flushed event that follows Finished.
    void expect_flush() { ++flushes_; }
    /// Takes a Flushed event. Returns whether it is the last: an earlier one does not cover later pieces.
    [[nodiscard]] bool flushed() { return flushes_ == 0 || --flushes_ == 0; }

  private:
    Destination& destination_;
    Swarm* swarm_ = nullptr;
    TorrentId id_ = 0;
    int flushes_ = 0;
    std::optional<HeldBlocks> blocks_;
    std::unique_ptr<WebSeeds> web_seeds_;
    ReannounceRule reannounce_;
};

}  // namespace shoal::client
