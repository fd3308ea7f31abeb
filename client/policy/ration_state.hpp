#pragma once

#include <algorithm>
#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <span>

#include "client/policy/link_window.hpp"
#include "client/policy/origin_set.hpp"
#include "client/policy/piece_book.hpp"
#include "client/policy/ration.hpp"
#include "client/policy/roster.hpp"
#include "client/policy/standard_share.hpp"

namespace shoal::policy {

/// What Ration keeps to itself: a function for each event of Ration, and the counts that their answers follow
/// from. What can be decided without all of these counts is in the classes that it has as members.
class Ration::State final : private LinkWindow::Torrent {
  public:
    using Peer = Roster::Peer;

    State(Layout layout, OriginId self, std::uint64_t seed, const RationOptions& options,
          std::shared_ptr<LinkWindow> link, std::function<void()> on_turn)
        : layout_(layout),
          options_(options),
          book_(layout.pieces, seed),
          link_(std::move(link)),
          id_(link_->join(*this, Window(layout.pieces, window_options(options, layout)))),
          on_turn_(std::move(on_turn)),
          origins_(self),
          share_(layout.piece_size) {}
    State(const State&) = delete;
    State& operator=(const State&) = delete;
    ~State();

    void join(PeerId id, Kind kind, std::uint32_t group, HostId host, std::vector<bool> skips, TimePoint now);
    void leave(PeerId id, TimePoint now);
    void has(PeerId id, std::span<const PieceIndex> pieces, TimePoint now);
    void has_all(PeerId id, TimePoint now);
    void lost(PeerId id, PieceIndex piece, TimePoint now);
    Answer request(PeerId id, PieceIndex piece, TimePoint now);
    void sent(PeerId id, PieceIndex piece, std::uint32_t bytes, TimePoint now);
    void report(PeerId id, std::vector<OriginId> others, TimePoint now);
    void tick(TimePoint now);
    [[nodiscard]] Status status() const;

    std::vector<Action> actions;
    bool released = false;

  private:
    [[nodiscard]] static Window::Options window_options(const RationOptions& options, const Layout& layout);
    void heard_have(Peer& peer, TimePoint now);
    void heard(Peer& peer, TimePoint now);
    void end_silence(Peer& peer);
    void learn(Peer& peer, PieceIndex piece, TimePoint now);
    void finish(Peer& peer, const HandOut& out, TimePoint now);
    void progressed(Peer& peer, TimePoint now) const {
        peer.progress = now;
        peer.finished_then = finished_;
    }
    void drop(Peer& peer, PieceIndex piece);
    void withdraw(Peer& peer, PieceIndex piece);
    void take_back(Peer& peer, PieceIndex piece, TimePoint now);
    /// How long to wait for a word that should come at once.
    [[nodiscard]] Duration patience(Duration most) const;
    void note_silence(Peer& peer, TimePoint now);
    void unclaim_all(const Peer& peer);
    void hand_out(Peer& peer, PieceIndex piece, TimePoint now);
    void go_on(TimePoint now);
    /// Restarts the timeouts of a peer that is waiting for this origin's source.
    void excuse(Peer& peer, TimePoint now);
    /// Looks at all peers: who has rested, fallen silent or stalled.
    void sweep(TimePoint now);
    /// Nothing of it has moved for as long as a whole piece takes. Its peer keeps it, but another piece may
    /// use the link meanwhile.
    [[nodiscard]] bool is_late(const Peer& peer, const HandOut& out, TimePoint now) const;
    [[nodiscard]] LinkWindow::Rank rank() const;
    void hand_out_more(TimePoint now);
    bool hand_out_one(Hosts hosts, TimePoint now) override;
    void end_hold(TimePoint now) override { release_when_done(now); }
    void had_a_turn() override {
        if (on_turn_) on_turn_();
    }
    /// Whether it stays hidden for the sake of other torrents, although it could be released.
    [[nodiscard]] bool holds(TimePoint now);
    void repeat_overdue(TimePoint now);
    void release_when_done(TimePoint now);
    void release_to_some();
    void release_parts();
    [[nodiscard]] bool stalled(const Peer& peer, const HandOut& out, TimePoint now) const;
    [[nodiscard]] std::uint32_t window() const { return link_->size(); }
    void give_up_when_stuck(TimePoint now);
    void release(TimePoint now);
    /// A piece that is sent whole leaves its place: on slow links its HAVE comes seconds later, behind much
    /// else, and the link would idle until then. But peers that never claim anything get no more.
    [[nodiscard]] bool full(TimePoint now) const override {
        const std::uint32_t spare = options_.window == 0 ? late_ : 0;  // a window that was chosen stays
        const LinkWindow::Load others = link_->others(id_, now);
        return waiting_ + others.unsent >= window() + spare ||
               handed_out_ + others.pieces >= kMostUnclaimed * window();
    }
    static constexpr std::uint32_t kMostUnclaimed = 3;
    /// What the share decided, as actions.
    void tell_standard();

    Layout layout_;
    RationOptions options_;
    PieceBook book_;
    Roster roster_;
    std::shared_ptr<LinkWindow> link_;
    LinkWindow::TorrentId id_;
    std::function<void()> on_turn_;
    OriginSet origins_;
    StandardShare share_;
    std::uint32_t handed_out_ = 0;  ///< to shoal peers
    std::uint32_t waiting_ = 0;     ///< of those, not yet sent whole
    std::uint32_t late_ = 0;        ///< of those, at the last sweep
    std::uint32_t taken_ = 0;       ///< by standard peers, and not yet claimed
    std::uint64_t finished_ = 0;
    std::uint32_t taken_back_ = 0;
    std::uint32_t abandoned_ = 0;  ///< pieces whose peers left, since the torrent took its place in the line
    bool demoted_ = false;         ///< it lost its place for that reason, and no piece has arrived since
    std::uint64_t haves_ = 0;      ///< heard of shoal peers
    std::uint64_t bytes_sent_ = 0;
    std::uint64_t sent_at_last_tick_ = 0;
    std::array<double, 15> recent_seconds_{};  ///< from hand-out to HAVE, of the last few pieces
    std::uint64_t timed_ = 0;
    double usual_seconds_ = 0;    ///< their median
    std::size_t shoal_ = 0;       ///< peers
    std::size_t with_parts_ = 0;  ///< of those
    std::uint64_t finished_at_last_tick_ = 0;
    TimePoint swept_{};
    std::optional<TimePoint> stuck_since_;
    std::optional<TimePoint> held_since_;
};

}  // namespace shoal::policy
