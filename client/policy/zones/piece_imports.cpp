#include "client/policy/zones/piece_imports.hpp"

#include <algorithm>
#include <tuple>

namespace shoal::policy {
namespace {

/// By "as last".
constexpr std::array<std::size_t, 2> kOpenAsks{4, 2};

}  // namespace

void PieceImports::begin(std::uint32_t pieces) {
    count_ = pieces;
    rescan_ = true;
    for (const auto& [id, remote] : remotes_) announced_many(id);
}

void PieceImports::left(PeerId remote, TimePoint now) {
    remotes_.erase(remote);
    for (const PieceIndex piece : imports_from(remote)) start(piece, now);
}

void PieceImports::set_usable(PeerId remote, bool usable) {
    if (!std::exchange(remotes_.at(remote).usable, usable) && usable) rescan_ = true;
}

void PieceImports::set_unwanted(std::vector<bool> unwanted) {
    if (unwanted == unwanted_) return;
    unwanted_ = std::move(unwanted);
    rescan_ = true;
    std::erase_if(imports_, [this](const auto& import) {
        if (!lacks(import.first)) tell_leader(ZoneMessage::Kind::kReturn, import.first);
        return !lacks(import.first);
    });
}

bool PieceImports::lacks(PieceIndex piece) const {
    return !has_(kThisHost, piece) && (piece >= unwanted_.size() || !unwanted_[piece]);
}

void PieceImports::announced(PeerId remote, PieceIndex piece) {
    if (piece >= count_ || has_(kThisHost, piece)) return;
    pieces_.resize(count_);
    Piece& known = pieces_[piece];
    const ZoneId zone = remotes_.at(remote).zone;
    if (known.first_zone == 0) {
        known.first_zone = zone;
        turns_.count_first(zone);
    }
    known.in_several_zones = known.in_several_zones || zone != known.first_zone;
    if (known.in_several_zones && asked_[1].erase(piece) > 0) send_ask(piece, false);
    enqueue(piece);
}

void PieceImports::announced_many(PeerId remote) {
    for (PieceIndex piece = 0; piece < count_; ++piece)
        if (has_(remote, piece)) announced(remote, piece);
}

void PieceImports::enqueue(PieceIndex piece) {
    if (!leader_ || rescan_) return;
    std::deque<PieceIndex>& queue = candidates_[is_turn_of_another_zone(piece) ? 1 : 0];
    queue.push_back(piece);
    // Several peers announce each piece, and a peer may repeat a HAVE for ever.
    rescan_ = queue.size() > count_;
}

bool PieceImports::is_turn_of_another_zone(PieceIndex piece) const {
    const Piece& known = pieces_[piece];
    return !known.in_several_zones && known.first_zone == turns_.source() && !turns_.is_own_turn(piece);
}

void PieceImports::lost(PeerId remote, PieceIndex piece, TimePoint now) {
    if (imports(remote, piece)) start(piece, now);
}

bool PieceImports::requested(PeerId remote, PieceIndex piece) {
    const bool is_new = imports_.insert_or_assign(piece, Import{remote, true}).second;
    if (is_new) tell_leader(ZoneMessage::Kind::kClaim, piece);
    return is_new;
}

void PieceImports::received(PeerId remote, TimePoint now) {
    Remote& source = remotes_.at(remote);
    source.silent_ticks = 0;
    if (const auto since = std::exchange(source.started, std::nullopt))
        latency_ = latency_ == Duration::zero() ? now - *since : std::min(latency_, now - *since);
}

void PieceImports::follow(std::optional<PeerId> leader, bool complete) {
    leader_ = leader;
    leader_is_complete_ = complete;
    asked_ = {};
    invited_.clear();
    rescan_ = true;
    for (const auto& [piece, import] : imports_) tell_leader(ZoneMessage::Kind::kClaim, piece);
}

void PieceImports::receive(const ZoneMessage& message, TimePoint now) {
    const PieceIndex piece = message.piece;
    if (piece >= count_) return;
    if (message.kind == ZoneMessage::Kind::kInvite) {
        invited_.insert(piece);
        if (!pieces_.empty()) enqueue(piece);
        return;
    }
    invited_.erase(piece);
    const bool was_asked = asked_[0].erase(piece) + asked_[1].erase(piece) > 0;
    if (message.kind != ZoneMessage::Kind::kGrant || imports_.contains(piece) || has_(kThisHost, piece))
        return;
    if (was_asked && lacks(piece))
        start(piece, now);
    else
        tell_leader(ZoneMessage::Kind::kReturn, piece);
}

void PieceImports::start(PieceIndex piece, TimePoint now) {
    imports_.erase(piece);
    const std::optional<PeerId> source = best_source(piece);
    if (!source) return tell_leader(ZoneMessage::Kind::kReturn, piece);
    Remote& remote = remotes_.at(*source);
    if (imports_from(*source).empty()) remote.started = now;
    remote.last_import = ++started_;
    imports_[piece] = {*source, false};
    outbox_.push_back({*source, {ZoneMessage::Kind::kShowPiece, piece}});
}

std::optional<PeerId> PieceImports::best_source(PieceIndex piece) const {
    std::optional<std::tuple<bool, bool, std::size_t, std::uint64_t, PeerId>> best;
    for (const auto& [id, remote] : remotes_) {
        if (!remote.usable || !has_(id, piece)) continue;
        const std::tuple rank(remote.slow || remote.silent_ticks >= kSourceTimeout,
                              remote.zone == turns_.source(), imports_from(id).size(), remote.last_import,
                              id);
        if (!best || rank < *best) best = rank;
    }
    return best ? std::optional(std::get<4>(*best)) : std::nullopt;
}

std::vector<PeerId> PieceImports::tick(TimePoint now) {
    std::vector<PeerId> stalled;
    for (auto& [id, remote] : remotes_) {
        const std::vector<PieceIndex> pieces = imports_from(id);
        if (pieces.empty() || !remote.usable) continue;
        remote.silent_ticks = std::min(remote.silent_ticks + 1, kSourceTimeout);
        for (const PieceIndex piece : pieces) {
            const std::optional<PeerId> other = best_source(piece);
            if (remote.silent_ticks < kSourceTimeout || !other ||
                remotes_.at(*other).silent_ticks >= kSourceTimeout)
                continue;
            if (!imports_.at(piece).requested)
                start(piece, now);
            else if (stalled.empty() || stalled.back() != id)
                stalled.push_back(id);
        }
    }
    // A piece that was denied may have been lost since.
    rescan_ = true;
    return stalled;
}

bool PieceImports::is_wanted(PieceIndex piece) const {
    if (!lacks(piece) || imports_.contains(piece) || asked_[0].contains(piece) || asked_[1].contains(piece))
        return false;
    const auto has_it = [&](PeerId local) { return has_(local, piece); };
    if (!invited_.contains(piece) && (leader_is_complete_ || std::ranges::any_of(locals_, has_it)))
        return false;
    return best_source(piece).has_value();
}

void PieceImports::ask() {
    if (!leader_) return;
    if (std::exchange(rescan_, false)) {
        candidates_ = {};
        for (PieceIndex piece = 0; piece < pieces_.size(); ++piece)
            if (pieces_[piece].first_zone != 0 && !has_(kThisHost, piece)) enqueue(piece);
    }
    for (std::size_t as_last = 0; as_last < candidates_.size(); ++as_last) {
        std::deque<PieceIndex>& queue = candidates_[as_last];
        for (; !queue.empty() && asked_[as_last].size() < kOpenAsks[as_last]; queue.pop_front())
            if (is_wanted(queue.front())) send_ask(queue.front(), as_last == 1);
    }
}

bool PieceImports::start_trial(std::size_t count, std::size_t min_missing, TimePoint now) {
    std::size_t missing = 0;
    for (PieceIndex piece = 0; imports_.size() < count && piece < pieces_.size(); ++piece)
        if (lacks(piece) && ++missing >= min_missing && !imports_.contains(piece) && best_source(piece))
            start(piece, now);
    return !imports_.empty();
}

void PieceImports::send_ask(PieceIndex piece, bool as_last) {
    asked_[as_last ? 1 : 0].insert(piece);
    const auto microseconds = std::chrono::duration_cast<std::chrono::microseconds>(latency_).count();
    tell_leader(as_last ? ZoneMessage::Kind::kAskAsLast : ZoneMessage::Kind::kAsk, piece,
                static_cast<std::uint32_t>(std::min<std::int64_t>(microseconds, UINT32_MAX)));
}

void PieceImports::tell_leader(ZoneMessage::Kind kind, PieceIndex piece, std::uint32_t value) {
    if (leader_) outbox_.push_back({*leader_, {kind, piece, value}});
}

bool PieceImports::imports(PeerId remote, PieceIndex piece) const {
    const auto found = imports_.find(piece);
    return found != imports_.end() && found->second.source == remote;
}

std::vector<PieceIndex> PieceImports::imports_from(PeerId remote) const {
    std::vector<PieceIndex> pieces;
    for (const auto& [piece, import] : imports_)
        if (import.source == remote) pieces.push_back(piece);
    return pieces;
}

bool PieceImports::remotes_have_more() const {
    for (PieceIndex piece = 0; piece < pieces_.size(); ++piece) {
        const auto has_it = [&](const auto& remote) { return has_(remote.first, piece); };
        if (lacks(piece) && std::ranges::any_of(remotes_, has_it)) return true;
    }
    return false;
}

}  // namespace shoal::policy
