#include "client/daemon/torrents/join_queue.hpp"

#include <algorithm>

namespace shoal::daemon {

namespace {

/// In JoinQueue's waiting_.
std::size_t line_of(const Torrent& torrent) {
    return static_cast<std::size_t>(static_cast<int>(TorrentPriority::kHigh) -
                                    static_cast<int>(torrent.record.settings.priority));
}

}  // namespace

bool JoinQueue::has_room(std::size_t line) const {
    const std::size_t urgent = line == 0 ? std::min(kUrgent, most_) : 0;
    if (under_way_.size() >= std::min(kUnderWay, most_) + urgent) return false;
    if (under_way_.size() < kFewest + urgent) return true;
    return bytes_ < kBytes;
}

void JoinQueue::joined(const Torrent& torrent, std::int64_t tick) {
    over(torrent);
    const std::uint64_t bytes = torrent.record.done_at == 0 ? torrent.size : 0;
    under_way_[torrent.number()] = {tick, bytes};
    bytes_ += bytes;
}

void JoinQueue::over(const Torrent& torrent) {
    if (const auto gone = under_way_.extract(torrent.number())) bytes_ -= gone.mapped().bytes;
}

bool JoinQueue::full(const Torrent& torrent) const {
    const std::size_t own = line_of(torrent);
    for (std::size_t line = 0; line <= own; ++line)
        if (!waiting_[line].empty()) return true;
    return !has_room(own);
}

bool JoinQueue::has_waiting() const {
    return std::any_of(waiting_.begin(), waiting_.end(), [](const auto& line) { return !line.empty(); });
}

void JoinQueue::wait(const Torrent& torrent) {
    waiting_[line_of(torrent)].push_back(torrent.number());
}

Torrent* JoinQueue::next() {
    for (std::size_t line = 0; line < waiting_.size(); ++line) {
        std::deque<TorrentNumber>& waiting = waiting_[line];
        while (!waiting.empty() && has_room(line)) {
            Torrent* const torrent = torrents_.find(waiting.front());
            waiting.pop_front();
            // Of one whose priority was changed, the place in the other line counts.
            if (torrent != nullptr && torrent->is<Queued>() && line_of(*torrent) == line) return torrent;
        }
    }
    return nullptr;
}

void JoinQueue::tick(std::int64_t now) {
    last_tick_ = now;
    std::erase_if(under_way_, [&](const auto& entry) {
        const Torrent* const torrent = torrents_.find(entry.first);
        if (torrent == nullptr || torrent->activity.paused) return true;
        if (torrent->complete() && !torrent->joining) return true;
        const std::int64_t fed_at = torrent->wants_peers() ? torrent->fed_at : 0;
        const std::int64_t patience = torrent->activity.seeds > 0 ? kPatienceWithASeed : kPatience;
        return now - std::max(fed_at, entry.second.joined) >= patience;
    });
    bytes_ = 0;
    for (const auto& [number, one] : under_way_) bytes_ += one.bytes;
}

std::vector<TorrentNumber> JoinQueue::under_way() const {
    std::vector<TorrentNumber> numbers;
    numbers.reserve(under_way_.size());
    for (const auto& [number, one] : under_way_) numbers.push_back(number);
    return numbers;
}

}  // namespace shoal::daemon
