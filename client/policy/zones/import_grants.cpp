#include "client/policy/zones/import_grants.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace shoal::policy {
namespace {

constexpr std::size_t kMaxAsksOfAPeer = 16;
/// An importer that has asked within this time has a share of the window.
constexpr auto kActiveImporterTime = std::chrono::seconds(2);
/// An importer with so many more unshared pieces than another one has a slow uplink.
constexpr std::size_t kUnsharedLead = 4;
constexpr auto kImporterRest = std::chrono::seconds(10);

unsigned doubled(unsigned times) {
    return 1U << std::min(times, 6U);
}

}  // namespace

void ImportGrants::restart() {
    asks_.clear();
    grants_.clear();
    importers_.clear();
    in_flight_ = 0;
    greet(kThisHost);
}

void ImportGrants::greet(PeerId peer) {
    for (const PieceIndex piece : invited_) outbox_.push_back({peer, {ZoneMessage::Kind::kInvite, piece}});
}

void ImportGrants::left(PeerId peer) {
    std::erase_if(asks_, [peer](const Ask& ask) { return ask.peer == peer; });
    revoke_all(peer);
    importers_.erase(peer);
}

void ImportGrants::receive(PeerId peer, const ZoneMessage& message, TimePoint now) {
    const PieceIndex piece = message.piece;
    if (piece >= pieces_) return;
    const auto grant = grants_.find(piece);
    if (message.kind == ZoneMessage::Kind::kClaim) {
        if (grant != grants_.end() || has_(peer, piece)) return;
        add_grant(peer, piece, now);
        grants_.at(piece).claimed = true;
    } else if (message.kind == ZoneMessage::Kind::kReturn) {
        if (grant == grants_.end() || grant->second.peer != peer) return;
        remove_grant(grant);
        if (!another_peer_has(piece, peer)) invite(piece);
    } else {
        take_ask(peer, message, now);
    }
}

void ImportGrants::take_ask(PeerId peer, const ZoneMessage& message, TimePoint now) {
    const PieceIndex piece = message.piece;
    const Duration latency = std::chrono::microseconds(message.value);
    if (latency > Duration::zero() && (latency_ == Duration::zero() || latency < latency_))
        latency_ = latency;
    importers_[peer].asked = now;
    std::erase_if(asks_, [&](const Ask& ask) { return ask.peer == peer && ask.piece == piece; });
    const bool in_zone =
        !invited_.contains(piece) && (has_(kThisHost, piece) || another_peer_has(piece, peer));
    const auto asks = static_cast<std::size_t>(std::ranges::count(asks_, peer, &Ask::peer));
    if (in_zone || grants_.contains(piece) || asks >= kMaxAsksOfAPeer)
        outbox_.push_back({peer, {ZoneMessage::Kind::kDeny, piece}});
    else
        asks_.push_back({peer, piece, message.kind == ZoneMessage::Kind::kAskAsLast, now});
}

void ImportGrants::announced(PeerId peer, PieceIndex piece, TimePoint now) {
    invited_.erase(piece);
    deny_asks_for(piece);
    const auto grant = grants_.find(piece);
    if (grant != grants_.end() && grant->second.peer == peer) return arrive(grant, now);
    last_shared_ = now;
    if (grant != grants_.end()) remove_grant(grant);
}

void ImportGrants::arrive(Grants::iterator found, TimePoint now) {
    auto& [piece, grant] = *found;
    if (std::exchange(grant.arrived, true)) return;
    Importer& importer = importers_[grant.peer];
    --in_flight_;
    --importer.in_flight;
    ++importer.unshared;
    importer.proven = true;
    importer.last_arrival = now;
    const Duration took = now - grant.since;
    usual_ = usual_ == Duration::zero() ? took : usual_ + (took - usual_) / 4;
    timeouts_in_a_row_ = 0;
    arrivals_.push_back(now);
    grant.since = now;
    const bool leader_has = grant.peer != kThisHost && has_(kThisHost, piece);
    if (leader_has || peers_.empty() || another_peer_has(piece, grant.peer)) remove_grant(found);
}

void ImportGrants::exported(PieceIndex piece) {
    if (!invited_.contains(piece) && !another_peer_has(piece, kThisHost)) invite(piece);
}

void ImportGrants::add_grant(PeerId peer, PieceIndex piece, TimePoint now) {
    grants_[piece] = {peer, now};
    ++in_flight_;
    ++importers_[peer].in_flight;
    deny_asks_for(piece);
}

ImportGrants::Grants::iterator ImportGrants::remove_grant(Grants::iterator grant) {
    Importer& importer = importers_[grant->second.peer];
    if (grant->second.arrived) {
        --importer.unshared;
    } else {
        --importer.in_flight;
        --in_flight_;
    }
    return grants_.erase(grant);
}

void ImportGrants::revoke_all(PeerId peer) {
    for (auto grant = grants_.begin(); grant != grants_.end();) {
        if (grant->second.peer != peer) {
            ++grant;
            continue;
        }
        invite(grant->first);
        grant = remove_grant(grant);
    }
}

void ImportGrants::invite(PieceIndex piece) {
    invited_.insert(piece);
    outbox_.push_back({kThisHost, {ZoneMessage::Kind::kInvite, piece}});
    for (const PeerId peer : peers_) outbox_.push_back({peer, {ZoneMessage::Kind::kInvite, piece}});
}

void ImportGrants::deny_asks_for(PieceIndex piece) {
    std::erase_if(asks_, [&](const Ask& ask) {
        if (ask.piece == piece) outbox_.push_back({ask.peer, {ZoneMessage::Kind::kDeny, piece}});
        return ask.piece == piece;
    });
}

bool ImportGrants::another_peer_has(PieceIndex piece, PeerId except) const {
    return std::ranges::any_of(peers_, [&](PeerId peer) { return peer != except && has_(peer, piece); });
}

bool ImportGrants::is_late(const Grant& grant, TimePoint now) const {
    if (grant.peer != kThisHost && std::ranges::count(peers_, grant.peer) == 0) return true;
    if (usual_ == Duration::zero()) return false;
    // If the uplink or the sources have stopped, another importer would only bring a second copy later.
    const Duration timeout =
        std::max<Duration>(4 * usual_, std::chrono::seconds(1)) * doubled(timeouts_in_a_row_);
    if (!grant.arrived) {
        // A host that was alone in its zone may claim hundreds of pieces, which arrive one after another.
        const TimePoint progress = grant.claimed ? importers_.at(grant.peer).last_arrival : TimePoint();
        return now - std::max(grant.since, progress) >= timeout;
    }
    // The receivers may be busy with other pieces. They may also be the slow ones, unless one of them imports
    // well.
    return now - std::max(grant.since, last_shared_) >= 2 * timeout &&
           std::ranges::any_of(importers_, [&](const auto& other) {
               return other.first != grant.peer && other.second.proven;
           });
}

void ImportGrants::tick(TimePoint now) {
    std::set<PeerId> late;
    for (const auto& [piece, grant] : grants_)
        if (is_late(grant, now)) late.insert(grant.peer);
    for (const PeerId peer : late) {
        revoke_all(peer);
        Importer& importer = importers_[peer];
        importer.rests_until = now + kImporterRest * doubled(importer.timeouts++);
        importer.proven = false;
    }
    if (!late.empty()) ++timeouts_in_a_row_;
}

std::size_t ImportGrants::window(TimePoint now) {
    // An import shares both of its links with three slots, so it takes several times as long as the link
    // needs. Content of few pieces gets less, or no piece would arrive before the end.
    const std::size_t base = std::clamp<std::size_t>(pieces_ / 16, 2, 8);
    // Twice the pieces that arrive during the latency, so that the window grows until the uplink is full.
    constexpr int kLatenciesCounted = 4;
    while (!arrivals_.empty() && now - arrivals_.front() >= kLatenciesCounted * latency_)
        arrivals_.pop_front();
    return base + 2 * arrivals_.size() / kLatenciesCounted;
}

std::optional<ImportGrants::Ask> ImportGrants::next_ask(std::size_t window, TimePoint now) {
    std::size_t active = 0;
    std::optional<std::size_t> least_unshared;
    for (const auto& [peer, importer] : importers_) {
        if (now < importer.rests_until || now - importer.asked >= kActiveImporterTime) continue;
        ++active;
        if (importer.proven) least_unshared = std::min(least_unshared.value_or(SIZE_MAX), importer.unshared);
    }
    const std::size_t share =
        (window + active - 1) / std::max<std::size_t>(active, 1) + (active == 0 ? 1 : 0);
    const auto rank = [this](const Ask& ask) {
        const Importer& importer = importers_[ask.peer];
        return std::tuple(ask.as_last, importer.in_flight + importer.unshared);
    };
    std::optional<Ask> best;
    for (const Ask& ask : asks_) {
        const Importer& importer = importers_[ask.peer];
        if (importer.in_flight >= share || (now < importer.rests_until && active > 0)) continue;
        if (least_unshared && importer.unshared >= *least_unshared + kUnsharedLead) continue;
        if (ask.as_last && in_flight_ > 0 && now >= ignores_turns_until_) continue;
        if (!best || rank(ask) < rank(*best)) best = ask;
    }
    return best;
}

void ImportGrants::grant(TimePoint now) {
    // The zone whose turn it is may be slow, or gone.
    const Duration timeout = 8 * usual_;
    if (timeout > Duration::zero() && !asks_.empty() && asks_.front().as_last &&
        now - asks_.front().since > timeout)
        ignores_turns_until_ = now + 2 * timeout;
    const std::size_t size = window(now);
    while (in_flight_ < size && !asks_.empty()) {
        const std::optional<Ask> ask = next_ask(size, now);
        if (!ask) return;
        std::erase_if(asks_,
                      [&](const Ask& one) { return one.peer == ask->peer && one.piece == ask->piece; });
        outbox_.push_back({ask->peer, {ZoneMessage::Kind::kGrant, ask->piece}});
        add_grant(ask->peer, ask->piece, now);
    }
}

}  // namespace shoal::policy
