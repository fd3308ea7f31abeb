#include "client/daemon/torrents/traffic.hpp"

#include <algorithm>

namespace shoal::daemon {

void Traffic::update(const Torrent& torrent) {
    const Rates rates{torrent.activity.rate_down, torrent.activity.rate_up};
    if (rates.down + rates.up > 0)
        busy_[torrent.number()] = rates;
    else
        busy_.erase(torrent.number());
}

void Traffic::count(std::uint64_t down, std::uint64_t up) {
    counted_.down += down;
    counted_.up += up;
}

void Traffic::sample() {
    // As libtorrent averages the rate of a torrent.
    average_ = {(4 * average_.down + counted_.down) / 5, (4 * average_.up + counted_.up) / 5};
    counted_ = {};
    const Rates now = rates();
    down_.sample(now.down);
    up_.sample(now.up);
}

Rates Traffic::rates() const {
    Rates sum;
    for (const auto& [number, rates] : busy_) {
        sum.down += rates.down;
        sum.up += rates.up;
    }
    return {std::max(sum.down, average_.down), std::max(sum.up, average_.up)};
}

std::vector<TorrentNumber> Traffic::busy() const {
    std::vector<TorrentNumber> numbers;
    numbers.reserve(busy_.size());
    for (const auto& [number, rates] : busy_) numbers.push_back(number);
    return numbers;
}

}  // namespace shoal::daemon
