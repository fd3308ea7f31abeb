#include "client/receive/download/download_health.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/text/printable.hpp"

namespace shoal::client {

using std::chrono::duration_cast;
using std::chrono::milliseconds;

std::string DownloadHealth::piece_rejected(const PieceRejected& rejected) {
    if (rejected.senders.empty()) return fmt::format("piece {} failed its hash check", rejected.piece);
    std::string from;
    std::string again;
    for (const PieceRejected::Sender& sender : rejected.senders) {
        std::string name = sender.peer.to_string();
        if (!sender.client.empty()) name += fmt::format(" ({})", printable(sender.client));
        damaging_.insert(sender.peer);
        if (sender.banned) again = name;
        from += (from.empty() ? "" : ", ") + name;
    }
    if (again.empty()) {
        damage_ = fmt::format("{} sent corrupt data for piece {}", from, rejected.piece);
        return fmt::format("piece {} from {} failed its hash check", rejected.piece, from);
    }
    damage_ = fmt::format("{} repeatedly sent corrupt data for piece {}: its content has changed", again,
                          rejected.piece);
    return damage_ + ", so the peer is banned";
}

void DownloadHealth::look(const TorrentStatus& status, TimePoint now) {
    // A piece that comes damaged again and again is no progress.
    if (status.bytes_have > most_bytes_) progressed_ = now;
    most_bytes_ = std::max(most_bytes_, status.bytes_have);
}

DownloadProgress DownloadHealth::measure(const TorrentStatus& status, bool done, TimePoint now) {
    constexpr std::chrono::seconds kPaceAfter{3};  // before it says what sets the pace
    down_.add(now, status.downloaded);
    up_.add(now, status.uploaded);
    DownloadProgress progress;
    progress.status = status;
    progress.done = done;
    progress.rate_down = down_.rate();
    progress.rate_up = up_.rate();
    progress.elapsed = duration_cast<milliseconds>(now - started_);
    if (done) return progress;
    progress.time_left = down_.time_left(status.bytes - std::min(status.bytes, status.bytes_have));
    steady_down_.sample(static_cast<std::uint64_t>(down_.rate()));
    if (now - started_ < kPaceAfter) return progress;
    SlowFacts now_slow = facts(status);
    now_slow.down.rate = now_slow.down.session_rate = static_cast<std::uint64_t>(down_.rate());
    now_slow.down.steady = steady_down_.steady();
    progress.slow = slow_reason(now_slow);
    return progress;
}

std::string DownloadHealth::why_nothing_arrives(const TorrentStatus& status) const {
    const auto reason = slow_reason(facts(status));
    return reason ? reason->why : "no data is arriving";
}

SlowFacts DownloadHealth::facts(const TorrentStatus& status) const {
    SlowFacts facts;
    facts.status = status;
    facts.tracker_failure = trackers_.failure();
    facts.damaging_peers = static_cast<int>(damaging_.size());
    facts.damage = damage_;
    return facts;
}

}  // namespace shoal::client
