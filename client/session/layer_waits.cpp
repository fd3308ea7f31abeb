#include "client/session/layer_waits.hpp"

#include <algorithm>

namespace shoal::client {
namespace {

constexpr std::chrono::milliseconds kFirstPause{100};
constexpr std::chrono::milliseconds kLongestPause{5000};

}  // namespace

void LayerWaits::add(TorrentId torrent, Clock::time_point now) {
    waits_[torrent] = {now, kFirstPause};
}

std::chrono::milliseconds LayerWaits::left(Clock::time_point now) const {
    auto left = std::chrono::milliseconds::max();
    for (const auto& [torrent, wait] : waits_) {
        const auto due = std::chrono::ceil<std::chrono::milliseconds>(wait.due - now);
        left = std::min(left, std::max(due, std::chrono::milliseconds(0)));
    }
    return left;
}

void LayerWaits::poll(Clock::time_point now, const std::function<bool(TorrentId)>& has_come) {
    for (auto it = waits_.begin(); it != waits_.end();) {
        auto& [torrent, wait] = *it;
        if (wait.due > now) {
            ++it;
            continue;
        }
        wait.due = now + wait.pause;
        wait.pause = std::min(2 * wait.pause, kLongestPause);
        it = has_come(torrent) ? waits_.erase(it) : std::next(it);
    }
}

}  // namespace shoal::client
