#include "client/push/relay/broadcasts.hpp"

#include <algorithm>
#include <utility>

#include "client/portable/relay.hpp"
#include "client/push/protocol/sealed_message.hpp"
#include "common/text/text.hpp"

namespace shoal::client::push {
namespace {

/// Smaller messages are worth the round trips only if many hosts need them.
constexpr std::uint64_t kAlwaysRelayedBytes = 128 << 10;
/// Directing a relay costs the origin about half as much.
constexpr std::uint64_t kMinRelayedBytes = 3 << 10;

RelayPayload payload_for(const SharedBytes& message) {
    SealedMessage sealed = seal_message(*message);
    return {shared_bytes(encode_frame({Frame::Kind::kListen})), shared_bytes(std::move(sealed.bytes)),
            shared_bytes(encode_frame(sealed.end)), message};
}

std::vector<Endpoint> relay_addresses(const RelayReady& ready, const std::vector<IpNetwork>& allowed) {
    if (ready.port == 0) return {};
    constexpr std::size_t kServerField = 2;
    AddressHints hints{{}, {}, allowed};
    if (const auto fields = split_at(ready.ssh_connection, ' '); fields.size() > kServerField)
        if (const auto address = IpAddress::parse(fields[kServerField])) hints.proven.push_back(*address);
    return rank_addresses({{IpAddress::v4({}), ready.port}, {IpAddress::v6({}), ready.port}},
                          ready.interfaces, hints);
}

}  // namespace

void Broadcasts::send_message(std::size_t host, const SharedBytes& message, std::uint64_t content_bytes) {
    const bool delays_content =
        message->size() * connections_.size() > std::max(kAlwaysRelayedBytes, content_bytes / 50);
    if (connections_.size() > 1 &&
        message->size() >= (delays_content ? kMinRelayedBytes : kAlwaysRelayedBytes))
        broadcasts_[message].sealing.start([message] { return payload_for(message); }, wake_);
    recipients_[host].queue.push_back(message);
    advance(host);
}

void Broadcasts::send_payload(std::size_t host, const RelayPayload& payload) {
    Broadcast& broadcast = broadcasts_[payload.bytes];
    broadcast.payload = payload;
    if (!broadcast.tree) broadcast.tree.emplace(payload.bytes->size());
    recipients_[host].queue.push_back(payload.bytes);
    advance(host);
}

void Broadcasts::advance(std::size_t host) {
    auto& [queue, stage] = recipients_.at(host);
    for (; !queue.empty() && !broadcasts_.contains(queue.front()); queue.pop_front())
        connections_[host]->send(queue.front());
    const Broadcast* const next = current(host, Stage::kIdle);
    if (next == nullptr || !next->tree) return;
    connections_[host]->send(next->payload.start);
    stage = Stage::kStarting;
}

Broadcasts::Broadcast* Broadcasts::current(std::size_t host, Stage stage) {
    const auto found = recipients_.find(host);
    if (found == recipients_.end() || found->second.stage != stage || found->second.queue.empty())
        return nullptr;
    return &broadcasts_.at(found->second.queue.front());
}

void Broadcasts::handle(std::size_t host, const RelayReady& ready) {
    Broadcast* const broadcast = current(host, Stage::kStarting);
    if (broadcast == nullptr) return;
    recipients_.at(host).stage = Stage::kReceiving;
    connections_[host]->send(shared_bytes(
        encode_frame({Frame::Kind::kBegin, broadcast->payload.bytes->size(), broadcast->token})));
    const std::vector<Endpoint> addresses = relay_addresses(ready, allowed_);
    if (!addresses.empty()) broadcast->relays[host] = addresses.front();
    broadcast->tree->join(host, !addresses.empty(), Clock::now());
}

void Broadcasts::handle(std::size_t host, const RelayProgress& progress) {
    Broadcast* const broadcast = current(host, Stage::kReceiving);
    if (broadcast == nullptr) return;
    broadcast->tree->update(host, progress, Clock::now());
    if (progress.bytes < broadcast->payload.bytes->size()) return;
    fed_.erase(host);
    recipients_.at(host).stage = Stage::kVerifying;
    connections_[host]->send(broadcast->payload.end);
}

void Broadcasts::handle(std::size_t host, const RelayResult& result) {
    // A host that cannot run a relay answers before the last stage.
    auto& [queue, stage] = recipients_[host];
    if (stage == Stage::kIdle) return;
    if (Broadcast& broadcast = broadcasts_.at(queue.front());
        !result.verified || stage != Stage::kVerifying) {
        fed_.erase(host);
        broadcast.tree->leave(host, Clock::now());
        connections_[host]->send(broadcast.payload.fallback);
    }
    queue.pop_front();
    stage = Stage::kIdle;
    advance(host);
}

void Broadcasts::left(std::size_t host) {
    recipients_.erase(host);
    fed_.erase(host);
    for (auto& [key, broadcast] : broadcasts_)
        if (broadcast.tree) broadcast.tree->leave(host, Clock::now());
}

void Broadcasts::step(Clock::time_point now) {
    const bool review = now >= next_review_;
    if (review) next_review_ = now + Relay::kReportEvery;
    for (auto& [key, broadcast] : broadcasts_) {
        if (auto sealed = broadcast.sealing.take()) {
            broadcast.payload = std::move(*sealed);
            broadcast.tree.emplace(broadcast.payload.bytes->size());
            for (const auto& [host, recipient] : recipients_) advance(host);
        }
        if (!broadcast.tree) continue;
        if (review) broadcast.tree->review(now);
        direct_relays(broadcast);
    }
    for (auto& [host, offset] : fed_) feed(host, offset);
}

void Broadcasts::direct_relays(Broadcast& broadcast) {
    for (const auto& [host, source] : broadcast.tree->take_changes()) {
        if (source == RelayTree::kOrigin) {
            fed_.try_emplace(host, broadcast.tree->bytes_of(host));
            continue;
        }
        fed_.erase(host);
        const Endpoint& relay = broadcast.relays.at(source);
        connections_[host]->send(
            shared_bytes(encode_frame({Frame::Kind::kSource, relay.port, relay.address.to_string()})));
    }
}

void Broadcasts::feed(std::size_t host, std::size_t& offset) {
    constexpr std::size_t kFrameBytes = 32 << 10;
    const std::string& bytes = *broadcasts_.at(recipients_.at(host).queue.front()).payload.bytes;
    for (; offset < bytes.size() && connections_[host]->accepts_more(); offset += kFrameBytes)
        connections_[host]->send(
            shared_bytes(encode_frame({Frame::Kind::kData, offset, bytes.substr(offset, kFrameBytes)})));
}

}  // namespace shoal::client::push
