#include "tracker/shared/record_bytes.hpp"

#include <array>
#include <utility>

#include "tracker/model/address_scope.hpp"
#include "tracker/shared/bytes.hpp"

namespace shoal::tracker::shared {
namespace {

constexpr std::uint8_t kVersion = 1;
constexpr std::size_t kLongestName = 255;                // as a file's name may be
constexpr std::uint64_t kLargestSize = kMostLeft;        // bytes
constexpr UnixSeconds kLongestLifetime = 24 * 3600 * 3;  // two and a half of the longest interval
constexpr std::size_t kMostCounts = 4096;                // trackers that ever counted in a swarm
constexpr std::size_t kHybridHashes = 2;
// Bits of a peer's flags.
constexpr std::uint8_t kLeftKnown = 1;
constexpr std::uint8_t kPaused = 2;
constexpr std::uint8_t kCompleted = 4;
constexpr std::uint8_t kIpv4 = 8;
constexpr std::uint8_t kIpv6 = 16;
constexpr std::uint8_t kAllFlags = 31;
// Kinds of a batch's records.
constexpr std::uint8_t kPeerGone = 'r';
constexpr std::uint8_t kSwarmCounts = 's';
constexpr std::uint8_t kPeer = 'p';

/// An address that nobody can dial is kept, without its port, as in an announce.
template <std::size_t N>
std::uint16_t dialable(const std::array<std::uint8_t, N>& address, std::uint16_t port) {
    return scope_of(address) == AddressScope::kNowhere ? std::uint16_t{0} : port;
}

void write_peer_key(Writer& out, const PeerContact& contact) {
    out.bytes(contact.peer_id.bytes);
    if (contact.has_ipv4()) {
        out.bytes(contact.ipv4);
    } else {
        out.bytes(contact.ipv6);
    }
}

void write_peer_value(Writer& out, const PeerRecord& record) {
    const PeerContact& contact = record.contact;
    out.number(kVersion);
    out.number(static_cast<std::uint8_t>((record.left_known ? kLeftKnown : 0) |
                                         (record.paused ? kPaused : 0) | (record.completed ? kCompleted : 0) |
                                         (contact.has_ipv4() ? kIpv4 : 0) |
                                         (contact.has_ipv6() ? kIpv6 : 0)));
    out.number(record.key);
    out.number(record.left);
    out.number(record.uploaded);
    out.number(record.first_seen);
    out.number(record.last_seen);
    out.number(record.lifetime);
    out.number(record.counted_by);
    if (contact.has_ipv4()) {
        out.bytes(contact.ipv4);
        out.number(contact.port4);
    }
    if (contact.has_ipv6()) {
        out.bytes(contact.ipv6);
        out.number(contact.port6);
    }
}

}  // namespace

std::string peer_key(const PeerContact& contact) {
    Writer out(sizeof(PeerContact));
    write_peer_key(out, contact);
    return out.take();
}

std::optional<PeerContact> read_peer_key(std::string_view bytes) {
    PeerContact contact;
    Reader in(bytes);
    in.bytes(contact.peer_id.bytes);
    if (bytes.size() == PeerId::kSize + contact.ipv4.size()) {
        in.bytes(contact.ipv4);
    } else {
        in.bytes(contact.ipv6);
    }
    if (!in.good() || !in.at_end() || (!contact.has_ipv4() && !contact.has_ipv6())) return std::nullopt;
    return contact;
}

std::string peer_value(const PeerRecord& record) {
    Writer out(sizeof(PeerRecord));
    write_peer_value(out, record);
    return out.take();
}

std::optional<PeerRecord> read_peer(const InfoHash& info_hash, std::string_view key, std::string_view value) {
    const auto named = read_peer_key(key);
    if (!named) return std::nullopt;
    PeerRecord record;
    record.info_hash = info_hash;
    record.contact.peer_id = named->peer_id;
    Reader in(value);
    if (in.number<std::uint8_t>() != kVersion) return std::nullopt;
    const auto flags = in.number<std::uint8_t>();
    if ((flags & ~kAllFlags) != 0) return std::nullopt;
    record.left_known = (flags & kLeftKnown) != 0;
    record.paused = (flags & kPaused) != 0;
    record.completed = (flags & kCompleted) != 0;
    record.key = in.number<std::uint32_t>();
    record.left = in.number<std::uint64_t>();
    record.uploaded = in.number<std::uint64_t>();
    record.first_seen = in.number<UnixSeconds>();
    record.last_seen = in.number<UnixSeconds>();
    record.lifetime = in.number<UnixSeconds>();
    record.counted_by = in.number<std::uint64_t>();
    if ((flags & kIpv4) != 0) {
        in.bytes(record.contact.ipv4);
        record.contact.port4 = dialable(record.contact.ipv4, in.number<std::uint16_t>());
    }
    if ((flags & kIpv6) != 0) {
        in.bytes(record.contact.ipv6);
        record.contact.port6 = dialable(record.contact.ipv6, in.number<std::uint16_t>());
    }
    if (!in.good() || !in.at_end() || peer_key(record.contact) != key) return std::nullopt;
    if (record.left > kMostLeft || record.lifetime > kLongestLifetime || record.first_seen > record.last_seen)
        return std::nullopt;
    return record;
}

std::string swarm_value(const SwarmRecord& record) {
    Writer out;
    out.number(kVersion);
    out.number(record.created);
    out.number(record.last_active);
    out.number(record.registered_at);
    out.number(static_cast<std::uint8_t>(record.registered));
    out.number(record.size);
    out.text(record.name);
    out.number(static_cast<std::uint8_t>(record.hybrid.size()));
    for (const InfoHash& one : record.hybrid) out.bytes(one.bytes);
    return out.take();
}

std::optional<SwarmRecord> read_swarm(const InfoHash& info_hash, std::string_view value) {
    Reader in(value);
    if (in.number<std::uint8_t>() != kVersion) return std::nullopt;
    SwarmRecord record;
    record.info_hash = info_hash;
    record.created = in.number<UnixSeconds>();
    record.last_active = in.number<UnixSeconds>();
    record.registered_at = in.number<UnixSeconds>();
    const auto registered = in.number<std::uint8_t>();
    record.registered = registered == 1;
    record.size = in.number<std::uint64_t>();
    record.name = std::string(in.text());
    // The first records of version 1 end here.
    const std::uint8_t hashes = in.at_end() ? std::uint8_t{0} : in.number<std::uint8_t>();
    if (hashes != 0 && hashes != kHybridHashes) return std::nullopt;
    record.hybrid.resize(hashes);
    for (InfoHash& one : record.hybrid) in.bytes(one.bytes);
    if (!in.good() || !in.at_end() || registered > 1 || record.size > kLargestSize ||
        !is_line(record.name, kLongestName))
        return std::nullopt;
    return record;
}

std::string batch_bytes(const Batch& batch) {
    Writer out((batch.removed_peers.size() + batch.swarms.size() + batch.peers.size()) * sizeof(PeerRecord));
    for (const RemovedPeer& removed : batch.removed_peers) {
        out.number(kPeerGone);
        out.bytes(removed.info_hash.bytes);
        out.text_of([&](Writer& text) { write_peer_key(text, removed.contact); });
        out.number(removed.last_seen);
        out.number(removed.counted_by);
    }
    for (const SwarmRecord& swarm : batch.swarms) {
        out.number(kSwarmCounts);
        out.bytes(swarm.info_hash.bytes);
        out.text(swarm_value(swarm));
        out.number(static_cast<std::uint16_t>(swarm.counts.size()));
        for (const TrackerCount& count : swarm.counts) {
            out.number(count.tracker);
            out.number(count.completed);
        }
    }
    for (const PeerRecord& peer : batch.peers) {
        out.number(kPeer);
        out.bytes(peer.info_hash.bytes);
        out.text_of([&](Writer& text) { write_peer_key(text, peer.contact); });
        out.text_of([&](Writer& text) { write_peer_value(text, peer); });
    }
    return out.take();
}

std::optional<Changes> read_batch(std::string_view bytes) {
    Changes changes;
    Reader in(bytes);
    while (!in.at_end()) {
        const auto kind = in.number<std::uint8_t>();
        InfoHash info_hash;
        in.bytes(info_hash.bytes);
        const std::string_view text = in.text();
        if (kind == kPeerGone) {
            const auto contact = read_peer_key(text);
            const auto last_seen = in.number<UnixSeconds>();
            const auto counted_by = in.number<std::uint64_t>();
            if (!in.good() || !contact) return std::nullopt;
            changes.removed_peers.push_back({0, info_hash, *contact, last_seen, counted_by});
        } else if (kind == kSwarmCounts) {
            auto swarm = read_swarm(info_hash, text);
            const auto counts = in.number<std::uint16_t>();
            if (!in.good() || !swarm || counts > kMostCounts) return std::nullopt;
            for (std::size_t i = 0; i < counts; ++i) {
                TrackerCount& count = swarm->counts.emplace_back();
                count.tracker = in.number<std::uint64_t>();
                count.completed = in.number<std::uint32_t>();
            }
            changes.swarms.push_back(std::move(*swarm));
        } else if (kind == kPeer) {
            auto peer = read_peer(info_hash, text, in.text());
            if (!in.good() || !peer) return std::nullopt;
            changes.peers.push_back(*peer);
        } else {
            return std::nullopt;
        }
        if (!in.good()) return std::nullopt;
    }
    return changes;
}

}  // namespace shoal::tracker::shared
