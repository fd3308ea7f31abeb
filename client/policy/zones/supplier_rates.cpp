#include "client/policy/zones/supplier_rates.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace shoal::policy {

void SupplierRates::Peer::count_until(TimePoint now) {
    const std::chrono::duration<double> elapsed = now - std::exchange(counted_until, now);
    if (requests == 0) return;
    current.seconds += elapsed.count();
    silent_seconds += elapsed.count();
}

void SupplierRates::requested(PeerId id, TimePoint now) {
    const auto found = peers_.find(id);
    if (found == peers_.end()) return;
    if (found->second.requests++ == 0) found->second.counted_until = now;
    if (last_tick_ == TimePoint()) last_tick_ = now;
}

void SupplierRates::answered(PeerId id, std::uint32_t bytes, TimePoint now) {
    const auto found = peers_.find(id);
    if (found == peers_.end() || found->second.requests == 0) return;
    Peer& peer = found->second;
    peer.count_until(now);
    --peer.requests;
    peer.current.bytes += bytes;
    peer.usual_pause += (std::exchange(peer.silent_seconds, 0) - peer.usual_pause) / 4;
}

double SupplierRates::rate_of_others(const Peer& judged) const {
    std::vector<double> rates;
    for (const auto& [id, peer] : peers_) {
        const Sample sample = peer.current + peer.previous;
        if (&peer == &judged || (judged.remote && !peer.remote)) continue;
        if (sample.bytes >= kMinBytes || peer.busy_ticks > 0) rates.push_back(sample.rate());
    }
    std::ranges::sort(rates);
    return rates.empty() ? 0 : rates[rates.size() / 2];
}

SupplierRates::Findings SupplierRates::tick(TimePoint now, std::uint64_t received,
                                            const HasBacklog& has_backlog) {
    constexpr double kNearlyAll = 0.75;
    constexpr double kMuchFaster = 6;  // a healthy peer may serve six hosts, and another only one
    constexpr double kFaster = 2.5;
    if (last_tick_ == TimePoint()) return {};
    const Sample total{static_cast<double>(received),
                       std::chrono::duration<double>(now - std::exchange(last_tick_, now)).count()};
    const double total_rate = (total + std::exchange(previous_total_, total)).rate();
    for (auto& [id, peer] : peers_) {
        peer.count_until(now);
        const bool busy = peer.current.seconds > kNearlyAll * total.seconds && !has_backlog(id);
        peer.busy_ticks = busy ? std::min(peer.busy_ticks + 1, kTicks) : 0;
    }

    Findings findings;
    for (const auto& [id, peer] : peers_) {
        if (peer.busy_ticks < kTicks - 1) continue;
        const double others = rate_of_others(peer);
        if (others == 0 && !peer.remote) findings.lacks_comparison = true;
        if (peer.busy_ticks < kTicks || others <= kMuchFaster * (peer.current + peer.previous).rate())
            continue;
        findings.slower.push_back(id);
        if (others > kFaster * total_rate) findings.slow.push_back(id);
    }
    for (auto& [id, peer] : peers_) peer.previous = std::exchange(peer.current, {});
    return findings;
}

bool SupplierRates::is_silent(PeerId id) const {
    constexpr double kMinSeconds = 1.5;
    const auto found = peers_.find(id);
    return found != peers_.end() && found->second.busy_ticks > 0 &&
           found->second.silent_seconds >= std::max(kMinSeconds, 8 * found->second.usual_pause);
}

}  // namespace shoal::policy
