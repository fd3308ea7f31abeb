#include "client/policy/rack_imports.hpp"

#include <algorithm>
#include <tuple>

#include "client/policy/rendezvous.hpp"

namespace shoal::policy {
namespace {

constexpr int kUnaidedTicks = 3;

}  // namespace

void RackImports::mate_joined(PeerId peer, std::uint64_t host) {
    mates_[peer].host = host;
    judge_mates();
}

void RackImports::left(PeerId peer) {
    if (mates_.erase(peer) + outsiders_.erase(peer) == 0) return;
    stale_ = true;
    judge_mates();
}

void RackImports::announced(PeerId peer, PieceIndex piece) {
    if (stale_ || !outsiders_.contains(peer) || !is_ours(piece)) return;
    // A peer may repeat a HAVE for ever.
    stale_ = candidates_.size() >= wanted_.count();
    candidates_.push_back(piece);
}

void RackImports::received(PeerId peer) {
    fed_ = true;
    const auto found = outsiders_.find(peer);
    if (found == outsiders_.end()) return;
    found->second.heard = wanted_.here();
    found->second.moved = true;
    found->second.stalled = false;
}

void RackImports::verified(PieceIndex piece) {
    for (auto& [id, outsider] : outsiders_) {
        std::erase(outsider.imports, piece);
        if (wanted_.here() >= outsider.heard + kSilentPieces) give_up(outsider);
    }
    judge_mates();
}

void RackImports::tick() {
    for (auto& [id, outsider] : outsiders_) {
        if (!std::exchange(outsider.moved, false)) give_up(outsider);
    }
    judge_mates();
    const bool starves = !std::exchange(fed_, false) && outsiders_have_more();
    unaided_ticks_ = starves ? kUnaidedTicks : std::max(unaided_ticks_ - 1, 0);
    // A piece that was refused or damaged is wanted again.
    stale_ = true;
}

void RackImports::give_up(Outsider& outsider) {
    if (outsider.imports.empty()) return;
    outsider.imports.clear();
    outsider.stalled = stale_ = true;
}

void RackImports::judge_mates() {
    keeping_up_ = 0;
    for (auto& [id, mate] : mates_) {
        const bool keeps_up = peers_.count(id) + (mate.keeps_up ? kBehind : kBehind / 2) > wanted_.here();
        if (std::exchange(mate.keeps_up, keeps_up) && !keeps_up) stale_ = true;
        keeping_up_ += keeps_up ? 1 : 0;
    }
}

bool RackImports::is_ours(PieceIndex piece) const {
    if (!wanted_.wants(piece)) return false;
    const std::uint64_t own = rendezvous_weight(self_, piece);
    return std::none_of(mates_.begin(), mates_.end(), [&](const auto& entry) {
        const auto& [id, mate] = entry;
        return mate.keeps_up && (rendezvous_weight(mate.host, piece) > own || peers_.has(id, piece));
    });
}

std::size_t RackImports::under_way() const {
    std::size_t count = 0;
    for (const auto& [id, outsider] : outsiders_) count += outsider.imports.size();
    return count;
}

bool RackImports::awaits(Import import) const {
    const auto found = outsiders_.find(import.from);
    if (found == outsiders_.end()) return false;
    const std::vector<PieceIndex>& pieces = found->second.imports;
    return std::find(pieces.begin(), pieces.end(), import.piece) != pieces.end();
}

bool RackImports::is_under_way(PieceIndex piece) const {
    return std::any_of(outsiders_.begin(), outsiders_.end(), [&](const auto& entry) {
        return awaits({entry.first, piece});
    });
}

std::pair<const PeerId, RackImports::Outsider>* RackImports::source_of(PieceIndex piece) {
    const auto rank = [](const Outsider& one) {
        return std::tuple(one.stalled, one.imports.size(), one.asked);
    };
    std::pair<const PeerId, Outsider>* best = nullptr;
    for (auto& entry : outsiders_) {
        if (!peers_.has(entry.first, piece)) continue;
        if (best == nullptr || rank(entry.second) < rank(best->second)) best = &entry;
    }
    return best;
}

bool RackImports::outsiders_have_more() {
    for (PieceIndex piece = 0; piece < wanted_.count(); ++piece) {
        if (wanted_.lacks(piece) && source_of(piece) != nullptr) return true;
    }
    return false;
}

std::vector<RackImports::Import> RackImports::take_imports() {
    std::vector<Import> imports;
    if (!divides() || wanted_.complete()) return imports;
    if (std::exchange(stale_, false)) {
        candidates_.clear();
        for (PieceIndex piece = 0; piece < wanted_.count(); ++piece) {
            if (wanted_.wants(piece)) candidates_.push_back(piece);
        }
    }
    for (; !candidates_.empty() && under_way() < kAtOnce; candidates_.pop_front()) {
        const PieceIndex piece = candidates_.front();
        auto* const source = is_ours(piece) && !is_under_way(piece) ? source_of(piece) : nullptr;
        if (source == nullptr) continue;
        Outsider& outsider = source->second;
        if (outsider.imports.empty()) {
            outsider.heard = wanted_.here();
            outsider.moved = true;
        }
        outsider.imports.push_back(piece);
        outsider.asked = ++imports_;
        imports.push_back({source->first, piece});
    }
    return imports;
}

}  // namespace shoal::policy
