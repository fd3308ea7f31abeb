#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <libtorrent/download_priority.hpp>
#include <libtorrent/socket.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "client/session/disk/shared_content.hpp"
#include "client/session/stripes/session_link.hpp"

namespace shoal::client {

/// What all striped torrents of a process have in common. It does not change.
struct StripeContext {
    std::shared_ptr<SessionLink> main;
    std::vector<std::shared_ptr<SessionLink>> sessions;
    /// A random number that is the same in all sessions, by which peers recognise this host.
    std::int64_t host = 0;
    /// The connection limit that a torrent has unless the user chose one.
    int usual_connections = 0;
    /// Lets a new stripe exchange the PieceChecksums of its torrent, if that has any. For any thread.
    std::function<void(const lt::info_hash_t& whole, const lt::info_hash_t& stripe, int index, int count)>
        share_checksums;
    /// Gives a new stripe this host's certificate if it needs one. For any thread.
    std::function<void(const lt::torrent_handle&, const lt::torrent_info&)> certify;

    [[nodiscard]] SessionLink& session_of(int stripe) const {
        return *sessions[static_cast<std::size_t>(stripe) % sessions.size()];
    }
};

/// Bytes of content that a torrent's stripes have transferred. For any thread.
struct StripeTotals {
    std::atomic<std::int64_t> downloaded = 0;  ///< this and the next: since move_payload_to()
    std::atomic<std::int64_t> uploaded = 0;
    std::atomic<std::uint64_t> failed = 0;

    /// Adds them to the totals of the whole torrent, on its network thread.
    void move_payload_to(const lt::torrent_handle& whole);
};

/// A peer's address and its StripeContext::host. The number alone could be claimed by another peer.
using StripeHost = std::pair<lt::address, std::int64_t>;

/// The running stripes of one torrent. It adds them to their sessions, passes verified pieces in both
/// directions, and removes them when it ends. Belongs to the network thread of the main session.
class StripeSet : public std::enable_shared_from_this<StripeSet> {
  public:
    /// @param changed  is called when the set becomes ready, and when a stripe has connected to a host
    StripeSet(std::shared_ptr<const StripeContext> context, lt::torrent_handle whole, int count,
              std::function<void()> changed);
    StripeSet(const StripeSet&) = delete;
    StripeSet& operator=(const StripeSet&) = delete;
    ~StripeSet();

    void start(std::shared_ptr<StripeTotals> totals);

    [[nodiscard]] int count() const { return static_cast<int>(stripes_.size()); }
    /// Returns whether all stripes accept connections.
    [[nodiscard]] bool ready() const { return ready_ == count(); }
    /// Returns whether the files were closed to the stripes, or one of them has met an error.
    [[nodiscard]] bool ended() const { return refused_ || (content_ && !content_->usable()); }
    [[nodiscard]] bool failed() const { return content_ && content_->failed(); }
    /// Empty until it is ready.
    [[nodiscard]] std::vector<lt::torrent_handle> torrents() const;

    /// @param ports  one for each stripe
    void connect(const lt::address& address, const std::vector<std::uint16_t>& ports);
    [[nodiscard]] bool has_peers() const { return !connections_.empty(); }
    [[nodiscard]] bool reaches(const StripeHost& host) const { return connections_.contains(host); }
    /// Returns whether the stripes carry all that there is to exchange with the host.
    [[nodiscard]] bool covers(const StripeHost& host, bool host_is_complete) const;

    /// The whole torrent has verified a piece.
    void verified(lt::piece_index_t piece);
    /// Call this once a second.
    void tick();

  private:
    class Plugin;
    struct Stripe {
        std::shared_ptr<Plugin> plugin;  ///< belongs to the stripe's network thread
        lt::torrent_handle torrent;      ///< invalid until it is ready
        bool complete = false;
    };

    void add_stripes(const std::shared_ptr<StripeTotals>& totals);
    void count_connection(int stripe, const StripeHost& host, int change);
    /// Passes on what Swarm::prefer_pieces() has changed in a streamed torrent.
    void update_priorities();

    const std::shared_ptr<const StripeContext> context_;
    const lt::torrent_handle whole_;
    const std::function<void()> changed_;
    std::shared_ptr<disk::SharedContent> content_;
    std::vector<Stripe> stripes_;
    std::map<StripeHost, std::vector<int>> connections_;  ///< how many each stripe has
    std::vector<lt::download_priority_t> priorities_;     ///< in the stripes; empty unless they are streamed
    int ready_ = 0;
    bool refused_ = false;
};

}  // namespace shoal::client
