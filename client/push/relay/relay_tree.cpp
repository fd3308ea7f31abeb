#include "client/push/relay/relay_tree.hpp"

#include <algorithm>
#include <vector>

namespace shoal::client::push {

void RelayTree::join(std::size_t host, bool serves, Clock::time_point now) {
    leave(host, now);
    nodes_[host].serves = serves;
    assign(host, now);
}

void RelayTree::update(std::size_t host, const RelayProgress& progress, Clock::time_point now) {
    Node& node = nodes_.at(host);
    node.progress = {std::clamp(progress.bytes, node.progress.bytes, size_), progress.connected};
    node.period.reported = true;
    if (node.progress.bytes < size_) return;
    measure(node, now);
    detach(host);
    changes_.erase(host);
}

void RelayTree::leave(std::size_t host, Clock::time_point now) {
    if (!nodes_.contains(host)) return;
    Node& node = nodes_.at(host);
    node.serves = false;
    detach(host);
    while (!node.clients.empty()) assign(*node.clients.begin(), now);
    nodes_.erase(host);
    changes_.erase(host);
}

void RelayTree::review(Clock::time_point now) {
    std::vector<std::size_t> failed;
    for (auto& [host, node] : nodes_) {
        if (node.progress.bytes == size_ || now - node.period.start < kReviewAfter) continue;
        if (has_failed(node, now)) {
            failed.push_back(host);
            ++node.failures;
            node.serves = false;
            if (node.source != kOrigin) nodes_.at(node.source).serves = false;
        }
        start_period(node, now);
    }
    for (const std::size_t host : failed) {
        detach(host);
        for (const auto& clients = nodes_.at(host).clients; !clients.empty();) assign(*clients.begin(), now);
    }
    for (const std::size_t host : failed) assign(host, now);
}

bool RelayTree::has_failed(const Node& node, Clock::time_point now) {
    constexpr double kSlowerFactor = 8;
    constexpr double kAcceptableSeconds = 5;
    const double rate = measure(node, now);
    const bool ends_soon = static_cast<double>(size_ - node.progress.bytes) < rate * kAcceptableSeconds;
    if (node.source != kOrigin) {
        const bool behind = node.progress.bytes < node.period.source_bytes;
        // A host that the origin has served learns of its new source only after the bytes that were on their
        // way.
        return (!node.progress.connected && rate == 0) ||
               (behind && !ends_soon && rate * kSlowerFactor <= best_rate_);
    }
    if (!node.period.reported) return !node.clients.empty();
    // A slow first host looks like a slow origin, so a few others take its place in turn.
    const auto serves = [this](std::size_t client) { return nodes_.at(client).serves; };
    return !ends_soon && std::ranges::any_of(node.clients, serves) && first_hosts_to_replace_-- > 0;
}

double RelayTree::measure(const Node& node, Clock::time_point now) {
    const std::chrono::duration<double> time =
        std::max<Clock::duration>(now - node.period.start, kReviewAfter);
    const double rate = static_cast<double>(node.progress.bytes - node.period.bytes) / time.count();
    best_rate_ = std::max(best_rate_, rate);
    return rate;
}

std::size_t RelayTree::choose_source(std::size_t host) const {
    constexpr int kMaxFailures = 2;
    if (nodes_.at(host).failures >= kMaxFailures) return kOrigin;
    std::vector<std::size_t> behind{host};
    for (std::size_t at = 0; at < behind.size(); ++at)
        for (const std::size_t client : nodes_.at(behind[at]).clients) behind.push_back(client);
    std::ranges::sort(behind);
    std::size_t best = kOrigin;
    std::pair<std::size_t, std::size_t> least_load{nodes_.size(), 0};
    for (const auto& [other, node] : nodes_) {
        const std::pair load(node.clients.size(), node.depth);
        if (!node.serves || node.depth >= kMaxDepth || load >= least_load ||
            std::ranges::binary_search(behind, other))
            continue;
        best = other;
        least_load = load;
    }
    return best;
}

void RelayTree::assign(std::size_t host, Clock::time_point now) {
    detach(host);
    Node& node = nodes_.at(host);
    changes_[host] = node.source = choose_source(host);
    node.progress.connected = false;
    start_period(node, now);
    if (node.source == kOrigin) return;
    nodes_.at(node.source).clients.insert(host);
    node.depth = nodes_.at(node.source).depth + 1;
}

void RelayTree::detach(std::size_t host) {
    Node& node = nodes_.at(host);
    if (node.source != kOrigin) nodes_.at(node.source).clients.erase(host);
    node.source = kOrigin;
    node.depth = 0;
}

void RelayTree::start_period(Node& node, Clock::time_point now) const {
    node.period = {now, node.progress.bytes, bytes_of(node.source), false};
}

}  // namespace shoal::client::push
