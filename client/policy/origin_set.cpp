#include "client/policy/origin_set.hpp"

#include <algorithm>
#include <set>

#include "client/policy/rendezvous.hpp"

namespace shoal::policy {

bool OriginSet::report(PeerId reporter, std::vector<OriginId> others) {
    if (others.size() > kMostFromOne) others.resize(kMostFromOne);
    if (others.empty()) return forget(reporter);
    reports_[reporter] = std::move(others);
    return refresh();
}

bool OriginSet::forget(PeerId reporter) {
    return reports_.erase(reporter) != 0 && refresh();
}

bool OriginSet::refresh() {
    std::set<OriginId> all;
    for (const auto& [reporter, others] : reports_) all.insert(others.begin(), others.end());
    all.erase(self_);
    std::vector<OriginId> sorted(all.begin(), all.end());
    if (sorted == others_) return false;
    others_ = std::move(sorted);
    return true;
}

bool OriginSet::owns(PieceIndex piece) const {
    const std::uint64_t own = rendezvous_weight(self_, piece);
    return std::none_of(others_.begin(), others_.end(), [&](OriginId other) {
        const std::uint64_t theirs = rendezvous_weight(other, piece);
        return theirs > own || (theirs == own && other > self_);
    });
}

}  // namespace shoal::policy
