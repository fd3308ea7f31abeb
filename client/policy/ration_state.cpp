#include "client/policy/ration_state.hpp"

#include <bit>
#include <functional>
#include <limits>
#include <set>
#include <utility>

namespace shoal::policy {
namespace {

// A peer that asks for more than this many times a piece's size is not downloading it.
constexpr std::uint64_t kMostTimesSent = 2;

// A peer is slow when it takes this many times as long as peers usually do.
constexpr double kSlow = 3;
// The last pieces are handed out a second time once they are this many times as old as usual.
constexpr double kOverdue = 1.5;
// Peers tried in one round where each already has what is left.
constexpr std::size_t kMostRefusals = 8;
constexpr double kNewSample = 0.25;
constexpr double kPatience = 4;
constexpr Duration kLeastPatience = std::chrono::milliseconds(300);

double seconds_between(TimePoint from, TimePoint to) {
    return std::chrono::duration<double>(to - from).count();
}

Duration to_duration(double seconds) {
    return std::chrono::duration_cast<Duration>(std::chrono::duration<double>(seconds));
}

void smooth(double& average, double sample) {
    average = average == 0 ? sample : average + kNewSample * (sample - average);
}

}  // namespace

Window::Options Ration::State::window_options(const RationOptions& options, const Layout& layout) {
    if (options.window == 0)
        return {.open = std::max(options.open_window, options.open_bytes / layout.piece_size)};
    return {.first = options.window, .open = options.window, .maximum = options.window};
}

Ration::State::~State() {
    for (const auto& [id, peer] : roster_.all()) {
        if (!peer.standard) link_->peer_left(peer.host);
    }
    link_->leave(id_);
}

void Ration::State::heard_have(Peer& peer, TimePoint now) {
    if (peer.standard) return;
    peer.pulse.beat(now, ++haves_);
    end_silence(peer);
}

void Ration::State::heard(Peer& peer, TimePoint now) {
    if (peer.standard) return;
    peer.pulse.heard(now, haves_);
    end_silence(peer);
}

void Ration::State::end_silence(Peer& peer) {
    if (!std::exchange(peer.silent, false)) return;
    for (PieceIndex piece = 0; piece < layout_.pieces; ++piece) {
        if (peer.has[piece]) book_.claimed(piece, peer.proven[piece]);
    }
    roster_.reorder(peer);
}

Duration Ration::State::patience(Duration most) const {
    const Duration usual = to_duration(usual_seconds_);
    if (usual_seconds_ == 0) return most;
    return usual + std::clamp(to_duration(kPatience * usual_seconds_), std::min(kLeastPatience, most), most);
}

void Ration::State::note_silence(Peer& peer, TimePoint now) {
    // Whoever is complete has nothing more to say.
    if (peer.standard || peer.silent || peer.is_complete()) return;
    if (!peer.pulse.stopped(now, haves_, patience(options_.shortest_silence))) return;
    peer.silent = true;
    while (!peer.hand_outs.empty()) withdraw(peer, peer.hand_outs.back().piece);
    unclaim_all(peer);
    roster_.reorder(peer);
}

void Ration::State::unclaim_all(const Peer& peer) {
    for (PieceIndex piece = 0; piece < layout_.pieces; ++piece) {
        if (peer.has[piece]) book_.unclaimed(piece, peer.proven[piece]);
    }
}

void Ration::State::learn(Peer& peer, PieceIndex piece, TimePoint now) {
    if (piece >= layout_.pieces || peer.has[piece]) return;
    peer.has[piece] = true;
    if (++peer.has_count == layout_.pieces && peer.standard) share_.complete(peer.id, now);
    HandOut* const out = peer.find(piece);
    const bool proven = out != nullptr && out->bytes_sent >= layout_.size_of(piece);
    if (proven) finish(peer, *out, now);
    // A claim to what the swarm has already may well be true; believing it keeps churn from costing second
    // copies.
    peer.proven[piece] = proven || book_.safe(piece);
    book_.claimed(piece, peer.proven[piece]);
    if (out != nullptr) drop(peer, piece);
    // The last pieces may be with two peers; who has not asked for it yet need not.
    if (book_.is_handed_out(piece) && book_.safe(piece)) {
        for (auto& [id, other] : roster_.all()) {
            const HandOut* const theirs = other.find(piece);
            if (theirs != nullptr && !theirs->asked && !other.standard) {
                drop(other, piece);
                actions.push_back({Action::What::kWithdraw, id, piece});
            }
        }
    }
    roster_.reorder(peer);
}

void Ration::State::finish(Peer& peer, const HandOut& out, TimePoint now) {
    ++finished_;
    demoted_ = false;
    ++peer.finished;
    peer.stalls = 0;
    if (peer.standard) return;
    const double seconds = seconds_between(out.at, now);
    smooth(peer.usual_seconds, seconds);
    // The median: a few slow peers must not make themselves look usual.
    recent_seconds_[timed_++ % recent_seconds_.size()] = seconds;
    auto recent = recent_seconds_;
    const auto count = static_cast<std::ptrdiff_t>(std::min<std::uint64_t>(timed_, recent.size()));
    std::sort(recent.begin(), recent.end(), std::greater<>());
    usual_seconds_ = recent[static_cast<std::size_t>(count / 2)];
    peer.slow = peer.finished >= 2 && peer.usual_seconds > kSlow * usual_seconds_;
    const bool limited = full(now) && (book_.any_left() || link_->crowded(id_));
    link_->completed(now, layout_.size_of(out.piece), now - out.at, limited);
}

void Ration::State::drop(Peer& peer, PieceIndex piece) {
    const auto out = std::find_if(peer.hand_outs.begin(), peer.hand_outs.end(),
                                  [&](const HandOut& o) { return o.piece == piece; });
    if (out == peer.hand_outs.end()) return;
    if (peer.standard) {
        --taken_;
    } else {
        --handed_out_;
        if (out->bytes_sent < layout_.size_of(piece)) --waiting_;
        link_->ended({id_, peer.id, piece});
    }
    peer.hand_outs.erase(out);
    book_.taken_back(piece);
    roster_.served(peer);
}

void Ration::State::withdraw(Peer& peer, PieceIndex piece) {
    drop(peer, piece);
    ++taken_back_;
    if (!peer.standard) actions.push_back({Action::What::kWithdraw, peer.id, piece});
}

void Ration::State::take_back(Peer& peer, PieceIndex piece, TimePoint now) {
    withdraw(peer, piece);
    // All pieces of a peer stall together, which counts as one stall.
    if (peer.standard || peer.rests_until) return;
    const double rest = std::chrono::duration<double>(options_.rest).count() *
                        static_cast<double>(1ULL << std::min(peer.stalls, 16U));
    peer.rests_until = now + std::min(to_duration(rest), options_.longest_rest);
    ++peer.stalls;
    roster_.reorder(peer);
}

void Ration::State::hand_out(Peer& peer, PieceIndex piece, TimePoint now) {
    peer.hand_outs.push_back({piece, now, finished_, 0, peer.standard});
    book_.handed_out(piece);
    if (peer.standard) {
        ++taken_;
        return;
    }
    ++handed_out_;
    ++waiting_;
    link_->handed_out({id_, peer.id, piece}, peer.host, layout_.size_of(piece), now);
    roster_.served(peer);
    actions.push_back({Action::What::kOffer, peer.id, piece});
}

void Ration::State::tell_standard() {
    for (const StandardShare::Change& change : share_.take_changes()) {
        Peer* const peer = roster_.find(change.peer);
        if (peer == nullptr) continue;
        actions.push_back({change.may_ask ? Action::What::kUnchoke : Action::What::kChoke, peer->id});
    }
}

bool Ration::State::stalled(const Peer& peer, const HandOut& out, TimePoint now) const {
    const Duration usual = to_duration(usual_seconds_);
    // Of all that it was given: it may well finish one after the other.
    const Duration since = now - std::max(peer.progress, out.at);
    if (!out.asked && since >= patience(options_.silence)) return true;
    if (since >= options_.stall_at_most + 4 * usual) return true;
    // All of it is sent: only the HAVE is missing, and on a slow link that comes behind much else. Taking the
    // piece back would send it twice.
    if (out.bytes_sent >= layout_.size_of(out.piece)) return false;
    // Overtaken: others finished twice what was under way, while this one moved nothing.
    const bool overtaken = finished_ - std::max(peer.finished_then, out.finished_then) >= 2ULL * window();
    if (since >= std::max(options_.stall_at_least, 4 * usual) && overtaken) return true;
    // It trickles, just enough to hold its place.
    return !peer.standard && roster_.eligible() > 1 && usual_seconds_ > 0 &&
           now - out.at >= std::max(2 * options_.stall_at_most, 8 * usual);
}

void Ration::State::excuse(Peer& peer, TimePoint now) {
    progressed(peer, now);
    for (HandOut& out : peer.hand_outs) out.at = now;
    stuck_since_ = now;
}

void Ration::State::sweep(TimePoint now) {
    swept_ = now;
    late_ = 0;
    for (auto& [id, peer] : roster_.all()) {
        if (peer.rests_until && *peer.rests_until <= now) {
            peer.rests_until.reset();
            roster_.reorder(peer);
        }
        if (std::exchange(peer.finds_nothing, false)) roster_.reorder(peer);
        note_silence(peer, now);
        std::vector<PieceIndex> stuck;
        for (const HandOut& out : peer.hand_outs) {
            if (stalled(peer, out, now)) stuck.push_back(out.piece);
        }
        if (!stuck.empty() && options_.reads_for && options_.reads_for(id)) {
            excuse(peer, now);
            continue;
        }
        for (const PieceIndex piece : stuck) take_back(peer, piece, now);
        for (const HandOut& out : peer.hand_outs) late_ += is_late(peer, out, now) ? 1U : 0U;
    }
}

bool Ration::State::is_late(const Peer& peer, const HandOut& out, TimePoint now) const {
    if (peer.standard || usual_seconds_ == 0 || out.bytes_sent >= layout_.size_of(out.piece)) return false;
    return seconds_between(std::max(peer.progress, out.at), now) > usual_seconds_;
}

void Ration::State::tick(TimePoint now) {
    if (released) return;
    sweep(now);
    hand_out_more(now);
    link_->tick(now);
    repeat_overdue(now);
    if (handed_out_ == 0) share_.unlimit();
    share_.measure_link(bytes_sent_ - std::exchange(sent_at_last_tick_, bytes_sent_));
    share_.tick(now);
    tell_standard();
    release_when_done(now);
    give_up_when_stuck(now);
}

void Ration::State::go_on(TimePoint now) {
    if (released) return;
    // A tick may be as long as the whole transfer.
    if (usual_seconds_ > 0 && seconds_between(swept_, now) >= usual_seconds_ / 2) sweep(now);
    hand_out_more(now);
    repeat_overdue(now);
    tell_standard();
    release_when_done(now);
}

LinkWindow::Rank Ration::State::rank() const {
    if (demoted_) return {std::numeric_limits<int>::max(), 0};
    const std::uint64_t left = std::uint64_t{layout_.pieces - book_.safe_count()} * layout_.size_of(0);
    return {options_.priority ? -options_.priority() : 0,
            std::numeric_limits<std::uint64_t>::digits - std::countl_zero(left)};
}

void Ration::State::hand_out_more(TimePoint now) {
    link_->set_wanting(id_, book_.any_left() && roster_.eligible() > 0, rank(), now);
    link_->serve(now);
}

bool Ration::State::hand_out_one(Hosts hosts, TimePoint now) {
    std::set<PeerId> refused;
    const auto peers = static_cast<std::uint32_t>(std::max<std::size_t>(roster_.eligible(), 1));
    const std::uint32_t most = std::max(2U, (window() + peers - 1) / peers);
    while (book_.any_left() && refused.size() < kMostRefusals) {
        Peer* const peer = roster_.next(most, refused);
        if (peer == nullptr) return false;
        refused.insert(peer->id);
        if (hosts == Hosts::kBelowTheirPart && !link_->below_its_part(peer->host)) continue;
        const auto piece = book_.next([&](PieceIndex p) { return !peer->needs(p); });
        if (!piece && !peer->skips.empty()) {
            peer->finds_nothing = true;
            roster_.reorder(*peer);
            refused.erase(peer->id);
        }
        if (!piece) continue;
        hand_out(*peer, *piece, now);
        link_->set_wanting(id_, book_.any_left(), rank(), now);
        return true;
    }
    return false;
}

void Ration::State::repeat_overdue(TimePoint now) {
    if (released || handed_out_ == 0 || usual_seconds_ == 0 || book_.any_left()) return;
    std::vector<PieceIndex> overdue;
    for (const auto& [id, peer] : roster_.all()) {
        for (const HandOut& out : peer.hand_outs) {
            if (seconds_between(out.at, now) > kOverdue * usual_seconds_ && !book_.safe(out.piece) &&
                !book_.is_repeated(out.piece)) {
                overdue.push_back(out.piece);
            }
        }
    }
    for (const PieceIndex piece : overdue) {
        Peer* const peer = full(now) ? nullptr : roster_.next(1);
        if (peer == nullptr) return;
        if (peer->needs(piece) && peer->find(piece) == nullptr) hand_out(*peer, piece, now);
    }
}

bool Ration::State::holds(TimePoint now) {
    if (!link_->crowded(id_) || roster_.eligible() == 0) return false;
    if (!held_since_) held_since_ = now;
    if (now - *held_since_ >= options_.longest_hold + 8 * to_duration(usual_seconds_)) return false;
    link_->hold(id_);
    return true;
}

void Ration::State::release_when_done(TimePoint now) {
    if (released) return;
    if (with_parts_ > 0) release_parts();
    const bool all_out =
        !book_.any_left() && taken_ == 0 && book_.safe_count() + handed_out_ >= layout_.pieces;
    if (!(all_out || book_.all_safe()) || holds(now)) return;
    // What is on the last stretch to its peer is as good as there; waiting for the word would idle the link.
    if (book_.all_safe() || waiting_ == 0) return release(now);
    // The last pieces leave as fast as their peers take them, and that idles half of it too.
    if (!full(now)) release_to_some();
}

void Ration::State::release_to_some() {
    // If all could ask now, what they ask for would hold up the last pieces.
    constexpr std::ptrdiff_t kSome = 4;
    const auto& peers = roster_.all();
    auto shown =
        std::count_if(peers.begin(), peers.end(), [](const auto& one) { return one.second.shown_all; });
    for (auto& [id, peer] : roster_.all()) {
        if (shown >= kSome) return;
        if (peer.shown_all || peer.standard || peer.silent || !peer.hand_outs.empty()) continue;
        peer.shown_all = true;
        ++shown;
        actions.push_back({Action::What::kRelease, id});
    }
}

void Ration::State::release_parts() {
    for (auto& [id, peer] : roster_.all()) {
        if (peer.skips.empty() || peer.shown_all) continue;
        PieceIndex& piece = peer.first_unsafe;
        while (piece < layout_.pieces && (!peer.needs(piece) || book_.safe(piece))) ++piece;
        if (piece < layout_.pieces) continue;
        peer.shown_all = true;
        roster_.reorder(peer);
        actions.push_back({Action::What::kRelease, id});
    }
}

void Ration::State::give_up_when_stuck(TimePoint now) {
    if (released) return;
    const bool waits_in_line = handed_out_ == 0 && link_->crowded(id_);
    if (shoal_ == 0 || waits_in_line || finished_ != finished_at_last_tick_ || !stuck_since_) {
        finished_at_last_tick_ = finished_;
        stuck_since_ = now;
    }
    if (now - *stuck_since_ >= options_.give_up + 8 * to_duration(usual_seconds_)) release(now);
}

void Ration::State::release(TimePoint now) {
    released = true;
    link_->set_wanting(id_, false, {}, now);
    for (auto& [id, peer] : roster_.all()) {
        // From now on no HAVE is looked at.
        for (const HandOut& out : peer.hand_outs) link_->ended({id_, id, out.piece});
        if (!peer.standard && !peer.shown_all) actions.push_back({Action::What::kRelease, id});
    }
    share_.unlimit();
    tell_standard();
    link_->serve(now);
}

void Ration::State::join(PeerId id, Kind kind, std::uint32_t group, HostId host, std::vector<bool> skips,
                         TimePoint now) {
    const bool standard = kind == Kind::kStandard;
    Peer& peer = roster_.add(id, standard, group, layout_.pieces);
    peer.host = host;
    if (!skips.empty()) {
        skips.resize(layout_.pieces);
        peer.skips = std::move(skips);
        ++with_parts_;
    }
    if (standard) {
        share_.joined(id, now);
    } else {
        ++shoal_;
        link_->peer_joined(host);
    }
    if (released && !standard) actions.push_back({Action::What::kRelease, id});
    go_on(now);
}

void Ration::State::leave(PeerId id, TimePoint now) {
    Peer* const peer = roster_.find(id);
    if (peer == nullptr) return;
    if (!peer->standard && !released) abandoned_ += static_cast<std::uint32_t>(peer->hand_outs.size());
    while (!peer->hand_outs.empty()) drop(*peer, peer->hand_outs.back().piece);
    // Peers that come and go could keep the whole window for this torrent, and never take a piece.
    if (abandoned_ >= window()) {
        abandoned_ = 0;
        demoted_ = true;
        id_ = link_->to_the_back(id_);
    }
    // Two complete hosts hang up on each other. Whoever has all of it goes on serving the others.
    if (!peer->silent && !peer->is_complete()) unclaim_all(*peer);
    if (!peer->skips.empty()) --with_parts_;
    if (peer->standard) {
        share_.left(id, now);
    } else {
        --shoal_;
        link_->peer_left(peer->host);
    }
    if (origins_.forget(id)) book_.divide([this](PieceIndex piece) { return origins_.owns(piece); });
    roster_.remove(id);
    // What was queued for it must not reach whoever comes next.
    actions.erase(
        std::remove_if(actions.begin(), actions.end(), [&](const Action& a) { return a.peer == id; }),
        actions.end());
    go_on(now);
}

void Ration::State::has(PeerId id, std::span<const PieceIndex> pieces, TimePoint now) {
    Peer* const peer = roster_.find(id);
    if (released || peer == nullptr || pieces.empty()) return;
    heard_have(*peer, now);
    for (const PieceIndex piece : pieces) learn(*peer, piece, now);
    go_on(now);
}

void Ration::State::has_all(PeerId id, TimePoint now) {
    Peer* const peer = roster_.find(id);
    if (released || peer == nullptr) return;
    heard_have(*peer, now);
    for (PieceIndex piece = 0; piece < layout_.pieces; ++piece) learn(*peer, piece, now);
    go_on(now);
}

void Ration::State::lost(PeerId id, PieceIndex piece, TimePoint now) {
    Peer* const peer = roster_.find(id);
    if (peer == nullptr || piece >= layout_.pieces || !peer->has[piece]) return;
    heard(*peer, now);
    peer->has[piece] = false;
    --peer->has_count;
    book_.unclaimed(piece, peer->proven[piece]);
    roster_.reorder(*peer);
    go_on(now);
}

Ration::Answer Ration::State::request(PeerId id, PieceIndex piece, TimePoint now) {
    Peer* const peer = roster_.find(id);
    if (released || peer == nullptr || piece >= layout_.pieces) return Answer::kYes;
    heard(*peer, now);
    HandOut* out = peer->find(piece);
    if (!peer->standard) {
        if (out == nullptr) return peer->shown_all ? Answer::kYes : Answer::kNo;
        // The first request is progress, more are not: else asking without reading would hold the place.
        if (!std::exchange(out->asked, true)) progressed(*peer, now);
        return Answer::kYes;
    }
    if (!share_.asks(id, now)) return Answer::kNo;
    if (out == nullptr && book_.fresh(piece)) hand_out(*peer, piece, now);
    return Answer::kYes;
}

void Ration::State::sent(PeerId id, PieceIndex piece, std::uint32_t bytes, TimePoint now) {
    bytes_sent_ += bytes;
    Peer* const peer = roster_.find(id);
    if (peer == nullptr || piece >= layout_.pieces) return;
    if (!released && peer->standard) {
        share_.sent(id, bytes, now);
    } else if (!released) {
        share_.sent_to_shoal(bytes);
        share_.earned(static_cast<std::int64_t>(bytes * share_.size() / shoal_), now);
    }
    tell_standard();
    HandOut* const out = peer->find(piece);
    if (out == nullptr) return;
    const std::uint32_t size = layout_.size_of(piece);
    const bool was_waiting = out->bytes_sent < size;
    out->bytes_sent += bytes;
    progressed(*peer, now);
    if (peer->standard) return;
    if (was_waiting && out->bytes_sent >= size) {
        --waiting_;
        link_->sent_whole({id_, id, piece});
    }
    if (out->bytes_sent > kMostTimesSent * size) {
        take_back(*peer, piece, now);
        go_on(now);
    } else if (waiting_ == 0) {
        release_when_done(now);
    }
}

void Ration::State::report(PeerId id, std::vector<OriginId> others, TimePoint now) {
    if (roster_.find(id) == nullptr || !origins_.report(id, std::move(others))) return;
    book_.divide([this](PieceIndex piece) { return origins_.owns(piece); });
    go_on(now);
}

Ration::Status Ration::State::status() const {
    return {window(),    handed_out_, released ? layout_.pieces : book_.safe_count(),
            taken_back_, bytes_sent_, static_cast<std::uint32_t>(origins_.count()),
            released};
}

}  // namespace shoal::policy
