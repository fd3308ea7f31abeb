#include "client/swarm/draft_hooks.hpp"

#include <iterator>
#include <utility>

namespace shoal::client {

bool LateHashes::matches(std::size_t piece, std::string_view hash) const {
    return piece * hash.size() < hashes_.size() &&
           hashes_.compare(piece * hash.size(), hash.size(), hash) == 0;
}

bool LateHashes::accept(std::size_t piece, std::string_view hash) {
    const Lock lock(mutex_);
    if (!hashes_.empty()) return matches(piece, hash);
    accepted_.emplace(piece, hash);
    return true;
}

std::size_t LateHashes::resolve(std::string hashes) {
    const Lock lock(mutex_);
    hashes_ = std::move(hashes);
    std::size_t wrong = 0;
    for (const auto& [piece, hash] : std::exchange(accepted_, {}))
        if (!matches(piece, hash)) ++wrong;
    return wrong;
}

std::string LateHashes::accepted(std::size_t pieces, std::string_view unknown) const {
    const Lock lock(mutex_);
    std::string hashes;
    auto next = accepted_.begin();
    for (std::size_t piece = 0; piece < pieces; ++piece) {
        const auto first = next;
        while (next != accepted_.end() && next->first == piece) ++next;
        hashes += std::distance(first, next) == 1 ? first->second : unknown;
    }
    return hashes;
}

bool LateHashes::is_resolved() const {
    const Lock lock(mutex_);
    return !hashes_.empty();
}

}  // namespace shoal::client
