#include "client/policy/zones/zone_member.hpp"

#include <algorithm>
#include <utility>

namespace shoal::policy {

ZoneMember::ZoneMember(HostId self, HasPiece has)
    : hosts_{{kThisHost, self}},
      election_(self, slow_),
      imports_(election_.responsive_peers(), has, turns_, outbox_),
      grants_(election_.responsive_peers(), std::move(has), outbox_) {}

void ZoneMember::begin(std::uint32_t pieces, ZoneId zone, std::uint32_t piece_size) {
    begun_ = true;
    trial_pieces_ = (SupplierRates::kMinBytes + piece_size - 1) / piece_size;
    turns_.set_own(zone);
    imports_.begin(pieces);
    grants_.begin(pieces);
}

void ZoneMember::local_joined(PeerId peer, HostId host) {
    had_local_peer_ = true;
    locals_.insert(peer);
    election_.joined(peer, host);
    hosts_[peer] = host;
    rates_.joined(peer, false);
    slow_.send_all(peer, outbox_);
}

void ZoneMember::remote_joined(PeerId peer, ZoneId zone, HostId host) {
    hosts_[peer] = host;
    rates_.joined(peer, true);
    imports_.joined(peer, zone);
    imports_.set_slow(peer, is_slow(peer));
    election_.activate();
    learn_zone(zone);
}

void ZoneMember::learn_zone(ZoneId zone) {
    if (!turns_.add(zone)) return;
    const ZoneMessage message{.kind = ZoneMessage::Kind::kOtherZone, .value = zone};
    if (leader_ && leader_ != kThisHost) outbox_.push_back({*leader_, message});
    for (const PeerId follower : followers_) outbox_.push_back({follower, message});
}

void ZoneMember::send_zones(PeerId to) {
    for (const ZoneId zone : turns_.zones())
        outbox_.push_back({to, {.kind = ZoneMessage::Kind::kOtherZone, .value = zone}});
}

void ZoneMember::left(PeerId peer, TimePoint now) {
    hosts_.erase(peer);
    rates_.left(peer);
    if (hosts_.size() == 1) slow_ = {};  // a seed without peers has no ticks
    if (locals_.erase(peer) == 0) return imports_.left(peer, now);
    followers_.erase(peer);
    election_.left(peer);
    if (leader_ == kThisHost) grants_.left(peer);
}

void ZoneMember::receive(PeerId peer, const ZoneMessage& message, TimePoint now) {
    using Kind = ZoneMessage::Kind;
    if (message.kind == Kind::kSlowHost) return take_report(message);
    if (peer != kThisHost && !locals_.contains(peer)) return;
    switch (message.kind) {
        case Kind::kLeader:
            election_.receive(peer, message.leadership);
            if (leader_ == kThisHost && message.leadership.rank() == followed_.rank() &&
                followers_.insert(peer).second) {
                grants_.greet(peer);
                send_zones(peer);
            }
            break;
        case Kind::kOtherZone:
            learn_zone(message.value);
            break;
        case Kind::kAsk:
        case Kind::kAskAsLast:
        case Kind::kClaim:
        case Kind::kReturn:
            if (leader_ == kThisHost) grants_.receive(peer, message, now);
            break;
        case Kind::kGrant:
        case Kind::kDeny:
        case Kind::kInvite:
            if (leader_ != peer) break;
            has_imported_ = has_imported_ || message.kind == Kind::kGrant;
            imports_.receive(message, now);
            break;
        default:
            break;
    }
}

void ZoneMember::take_report(const ZoneMessage& report) {
    if (!slow_.add(report)) return;
    const bool is_own = report.piece == SlowHosts::report(hosts_.at(kThisHost)).piece;
    for (const auto& [peer, host] : hosts_)
        if (locals_.contains(peer) || (is_own && peer != kThisHost)) outbox_.push_back({peer, report});
    apply_slow_hosts();
}

void ZoneMember::apply_slow_hosts() {
    election_.slow_hosts_changed();
    for (const auto& [peer, host] : hosts_)
        if (peer != kThisHost && !locals_.contains(peer)) imports_.set_slow(peer, slow_.contains(host));
}

void ZoneMember::compare_suppliers(TimePoint now, std::uint64_t received,
                                   const SupplierRates::HasBacklog& has_backlog) {
    if (slow_.tick()) apply_slow_hosts();
    const SupplierRates::Findings findings = rates_.tick(now, received, has_backlog);
    if (complete_ || is_slow(kThisHost)) return;  // its requests wait behind its uploads
    for (const PeerId peer : findings.slower)
        if (is_slow(peer) || std::ranges::count(findings.slow, peer) > 0)
            take_report(SlowHosts::report(hosts_.at(peer)));

    // A seed serves about four hosts at a time. Their trials together import at most 3 % of the content, and
    // then 0.2 % of it.
    constexpr std::size_t kPiecesForTrial = 32;
    const std::size_t pieces = kPiecesForTrial * trial_pieces_ * std::min<std::size_t>(locals_.size(), 4);
    if (findings.lacks_comparison && pieces_until_trial_ == 0 && mode() == ZoneMode::kSupplied &&
        imports_.start_trial(trial_pieces_, pieces, now))
        pieces_until_trial_ = 16 * pieces;
}

void ZoneMember::announced(PeerId peer, PieceIndex piece, TimePoint now) {
    if (!locals_.contains(peer)) return imports_.announced(peer, piece);
    election_.saw_traffic(peer);
    grants_.announced(peer, piece, now);
}

void ZoneMember::received_block(PeerId peer, TimePoint now) {
    stalled_ticks_ = 0;
    if (locals_.contains(peer))
        election_.saw_traffic(peer);
    else
        imports_.received(peer, now);
}

void ZoneMember::verified(PieceIndex piece, TimePoint now) {
    stalled_ticks_ = 0;
    if (pieces_until_trial_ > 0) --pieces_until_trial_;
    imports_.verified(piece);
    grants_.announced(kThisHost, piece, now);
}

std::vector<PeerId> ZoneMember::tick(TimePoint now, bool transfers) {
    election_.tick(transfers || grants_.awaits_imports());
    if (leader_ == kThisHost) grants_.tick(now);
    open_ticks_ = std::max(open_ticks_ - 1, 0);
    if (complete_ || mode() == ZoneMode::kOpen) return {};
    stalled_ticks_ = imports_.remotes_have_more() ? stalled_ticks_ + 1 : 0;
    if (stalled_ticks_ >= (election_.leadership().busy ? kBusyStallTimeout : kStallTimeout)) {
        constexpr int kMaxOpenTicks = 3600;
        open_ticks_ = std::exchange(next_open_ticks_, std::min(2 * next_open_ticks_, kMaxOpenTicks));
        stalled_ticks_ = 0;
    }
    return imports_.tick(now);
}

ZoneMode ZoneMember::mode() const {
    if (open_ticks_ > 0 || (settled_ && !had_local_peer_)) return ZoneMode::kOpen;
    return election_.leadership().complete ? ZoneMode::kSupplied : ZoneMode::kImporting;
}

void ZoneMember::follow_leader() {
    // A complete leader stops all imports. An importer may be complete because it does not pass its pieces
    // on, so it leaves the decision about those to the leader that granted them.
    const bool may_hold_pieces_back = leader_ == kThisHost ? grants_.has_unshared_imports()
                                                           : has_imported_ && election_.leader() == leader_;
    election_.update(complete_ || (begun_ && settled_ && imports_.has_remotes()),
                     complete_ && !may_hold_pieces_back);
    const std::optional<PeerId> leader = election_.leader();
    if (leader == leader_ && election_.leadership().rank() == followed_.rank()) return;
    leader_ = leader;
    followed_ = election_.leadership();
    followers_.clear();
    has_imported_ = false;
    imports_.follow(leader, followed_.complete);
    if (leader == kThisHost)
        grants_.restart();
    else if (leader)
        send_zones(*leader);
}

void ZoneMember::deliver_own_messages(TimePoint now) {
    for (AddressedMessage& one : std::exchange(outbox_, {})) {
        if (one.to == kThisHost)
            receive(kThisHost, one.message, now);
        else
            outbox_.push_back(one);
    }
}

ZoneOutbox ZoneMember::decide(TimePoint now) {
    follow_leader();
    // The claims precede this, so that a new leader knows all running imports once it is confirmed.
    election_.send(outbox_);
    for (;;) {
        if (!complete_ && mode() != ZoneMode::kOpen && !is_slow(kThisHost)) imports_.ask();
        if (leader_ == kThisHost && election_.is_confirmed()) grants_.grant(now);
        if (std::ranges::count(outbox_, kThisHost, &AddressedMessage::to) == 0) break;
        deliver_own_messages(now);
    }
    return std::exchange(outbox_, {});
}

}  // namespace shoal::policy
