#include "tracker/web/torrent_list.hpp"

#include <algorithm>
#include <string_view>
#include <unordered_map>
#include <unordered_set>

#include "common/text/text.hpp"

namespace shoal::tracker {
namespace {

std::uint8_t urgency(const SwarmGlance& swarm) {
    const bool downloads = swarm.counts.incomplete > 0;
    const bool has_no_seed = downloads && swarm.counts.complete == 0;
    if (swarm.lost > 0 || swarm.stalled > 0 || has_no_seed) return 0;
    return downloads ? 1 : 2;
}

/// @param text  in lower case
bool contains(std::string_view name, std::string_view text) {
    return std::search(name.begin(), name.end(), text.begin(), text.end(),
                       [](char a, char b) { return lower_case(a) == b; }) != name.end();
}

bool fits(const SwarmGlance& swarm, const TorrentFilter& filter) {
    if (filter.registered && *filter.registered != swarm.registered) return false;
    if (filter.release && *filter.release != swarm.release) return false;
    return filter.text.empty() || contains(swarm.name, filter.text) ||
           swarm.info_hash.hex().starts_with(filter.text.substr(0, 2 * InfoHash::kSize));
}

}  // namespace

bool TorrentList::Entry::operator<(const Entry& other) const {
    if (registered != other.registered) return registered;
    if (urgency != other.urgency) return urgency < other.urgency;
    if (created != other.created) return created > other.created;
    return info_hash < other.info_hash;
}

TorrentList::TorrentList(const TorrentFilter& filter) : filter_(filter) {
    filter_.text = lower_case(filter.text);
}

void TorrentList::add(const SwarmGlance& swarm) {
    if (!fits(swarm, filter_)) return;
    const bool by_urgency = filter_.order == TorrentOrder::kActivity;
    entries_.push_back(
        {swarm.info_hash, by_urgency ? urgency(swarm) : std::uint8_t{0}, swarm.registered, swarm.created});
    if (!filter_.once || swarm.hybrid.empty()) return;
    const bool has_hosts = swarm.counts.complete + swarm.counts.incomplete + swarm.lost > 0;
    hybrids_.push_back({swarm.info_hash, swarm.hybrid.front(), swarm.hybrid.back(), has_hosts});
}

void TorrentList::finish() {
    if (hybrids_.empty()) return;
    std::unordered_map<InfoHash, bool> used;  // a hybrid's swarm: whether it has hosts
    for (const Hybrid& hybrid : hybrids_) used.emplace(hybrid.info_hash, hybrid.has_hosts);
    std::unordered_set<InfoHash> left_out;
    for (const Hybrid& hybrid : hybrids_) {
        const auto first = used.find(hybrid.first);
        const auto second = used.find(hybrid.second);
        if (first == used.end() || second == used.end()) continue;
        const bool takes_second = second->second && !first->second;
        left_out.insert(takes_second ? hybrid.first : hybrid.second);
    }
    std::erase_if(entries_, [&](const Entry& entry) { return left_out.contains(entry.info_hash); });
}

std::size_t TorrentList::registered() const {
    return static_cast<std::size_t>(
        std::count_if(entries_.begin(), entries_.end(), [](const Entry& entry) { return entry.registered; }));
}

std::vector<InfoHash> TorrentList::part(std::size_t offset, std::size_t most) {
    offset = std::min(offset, entries_.size());
    const std::size_t count = std::min(most, entries_.size() - offset);
    const auto begin = entries_.begin() + static_cast<std::ptrdiff_t>(offset);
    const auto end = begin + static_cast<std::ptrdiff_t>(count);
    if (begin != entries_.end()) std::nth_element(entries_.begin(), begin, entries_.end());
    std::partial_sort(begin, end, entries_.end());
    std::vector<InfoHash> part;
    part.reserve(count);
    for (auto entry = begin; entry != end; ++entry) part.push_back(entry->info_hash);
    return part;
}

}  // namespace shoal::tracker
