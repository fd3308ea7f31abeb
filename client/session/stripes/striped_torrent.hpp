#pragma once

#include <chrono>
#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <memory>
#include <vector>

#include "client/session/stripes/stripe_set.hpp"

namespace shoal::client {

/// Decides when a torrent of the main session runs stripes, and with which peers. Belongs to that session's
/// network thread.
///
/// A seed, or the source of a streamed torrent, starts stripes when a peer that supports them connects. A
/// leecher starts as many as a peer offers. The ordinary connection transfers until all stripes have
/// connected to the peer, and is closed then. So a peer whose additional ports are blocked loses no time.
class StripedTorrent : public lt::torrent_plugin, public std::enable_shared_from_this<StripedTorrent> {
  public:
    /// @param started  is called whenever stripes are started
    StripedTorrent(std::shared_ptr<const StripeContext> context, lt::torrent_handle torrent,
                   std::function<void(StripedTorrent&)> started)
        : context_(std::move(context)), torrent_(std::move(torrent)), started_(std::move(started)) {}

    [[nodiscard]] const lt::torrent_handle& torrent() const { return torrent_; }
    /// Null while no stripes run.
    [[nodiscard]] const StripeSet* stripes() const { return set_.get(); }
    [[nodiscard]] std::uint64_t failed_bytes() const { return totals_->failed; }
    /// Brings the totals of the torrent up to date with those of its stripes.
    void count_payload() const { totals_->move_payload_to(torrent_); }
    void stop();
    /// Call this once a second while stripes run. libtorrent does not tick a torrent that seems idle to it.
    void supervise();

    std::shared_ptr<lt::peer_plugin> new_connection(const lt::peer_connection_handle& connection) override;
    void on_piece_pass(lt::piece_index_t piece) override;
    void on_state(lt::torrent_status::state_t) override { update_soon(); }
    void tick() override { update_soon(); }
    bool on_pause() override;
    bool on_resume() override;
    void on_files_checked() override;

  private:
    using Clock = std::chrono::steady_clock;
    class Peer;

    /// libtorrent is in the middle of something during its events, so the update is posted.
    void update_soon();
    void update();
    void restart();
    [[nodiscard]] bool may_run(const lt::torrent_status& status) const;
    void start(const lt::torrent_status& status);
    void negotiate(Peer& peer, bool complete);

    const std::shared_ptr<const StripeContext> context_;
    const lt::torrent_handle torrent_;
    const std::function<void(StripedTorrent&)> started_;
    std::shared_ptr<StripeTotals> totals_ = std::make_shared<StripeTotals>();
    std::vector<std::shared_ptr<Peer>> peers_;  ///< those that support stripes
    std::shared_ptr<StripeSet> set_;
    Clock::time_point last_used_;
    bool update_posted_ = false;
    bool failed_ = false;  ///< until the torrent is resumed or checked
    bool paused_ = false;
    bool warned_ = false;
};

}  // namespace shoal::client
