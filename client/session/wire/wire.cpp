#include "client/session/wire/wire.hpp"
#include "common/net/big_endian.hpp"

namespace shoal::client::wire {
namespace {

enum Message : std::uint8_t {
    kChoke = 0,
    kUnchoke = 1,
    kHave = 4,
    kBitfield = 5,
    kHaveAll = 14,
    kHaveNone = 15,
    kReject = 16,
    kExtended = 20
};

std::string framed(const std::string& body) {
    std::string out;
    append_big_endian(out, static_cast<std::uint32_t>(body.size()));
    return out + body;
}

std::string about_piece(std::string head, policy::PieceIndex piece) {
    append_big_endian(head, piece);
    return framed(head);
}

}  // namespace

std::string keep_alive() {
    return framed({});
}

std::string have(policy::PieceIndex piece) {
    return about_piece({kHave}, piece);
}

std::string have_none() {
    return framed(std::string(1, kHaveNone));
}

std::string bitfield(std::string_view bits) {
    return framed(std::string(1, kBitfield).append(bits));
}

std::string choke() {
    return framed(std::string(1, kChoke));
}

std::string unchoke() {
    return framed(std::string(1, kUnchoke));
}

std::string have_all() {
    return framed(std::string(1, kHaveAll));
}

std::string reject(policy::PieceIndex piece, std::uint32_t start, std::uint32_t length) {
    std::string body(1, kReject);
    append_big_endian(body, piece);
    append_big_endian(body, start);
    append_big_endian(body, length);
    return framed(body);
}

std::string dont_have(std::uint8_t id, policy::PieceIndex piece) {
    return about_piece({kExtended, static_cast<char>(id)}, piece);
}

std::string zone(std::uint8_t id, const policy::ZoneMessage& message) {
    const policy::Leadership& leader = message.leadership;
    const bool is_leadership = message.kind == policy::ZoneMessage::Kind::kLeader;
    std::string body{kExtended, static_cast<char>(id), static_cast<char>(message.kind)};
    append_big_endian(body, is_leadership ? leader.term : message.piece);
    append_big_endian(body, is_leadership ? leader.heartbeat : message.value);
    if (!is_leadership) return framed(body);
    append_big_endian(body, leader.host);
    return framed(body + static_cast<char>((leader.complete ? 1 : 0) | (leader.busy ? 2 : 0)));
}

std::optional<policy::ZoneMessage> parse_zone(std::string_view body) {
    using Kind = policy::ZoneMessage::Kind;
    constexpr std::size_t kSize = 9;
    constexpr std::size_t kLeadershipSize = kSize + 9;
    if (body.size() < kSize ||
        static_cast<std::uint8_t>(body[0]) > static_cast<std::uint8_t>(Kind::kSlowHost))
        return std::nullopt;
    const auto kind = static_cast<Kind>(body[0]);
    const auto first = read_big_endian<std::uint32_t>(body.substr(1));
    const auto second = read_big_endian<std::uint32_t>(body.substr(5));
    if (kind != Kind::kLeader) return policy::ZoneMessage{kind, first, second};
    if (body.size() < kLeadershipSize) return std::nullopt;
    const auto flags = static_cast<std::uint8_t>(body[kLeadershipSize - 1]);
    return policy::ZoneMessage{.leadership = {first, (flags & 1U) != 0,
                                              read_big_endian<policy::HostId>(body.substr(kSize)), second,
                                              (flags & 2U) != 0}};
}

std::string slots(std::uint8_t id, std::uint8_t kind) {
    return framed({kExtended, static_cast<char>(id), static_cast<char>(kind)});
}

std::string check(std::uint8_t id, policy::PieceIndex piece, std::string_view checksum) {
    std::string body{kExtended, static_cast<char>(id)};
    append_big_endian(body, piece);
    return framed(body.append(checksum));
}

std::string item(std::uint8_t id, std::string_view item) {
    std::string body(1, kExtended);
    append_big_endian(body, id);
    return framed(body.append(item));
}

std::string origins(std::uint8_t id, const std::vector<policy::OriginId>& ids) {
    std::string body(1, kExtended);
    append_big_endian(body, id);
    for (const policy::OriginId origin : ids) append_big_endian(body, origin);
    return framed(body);
}

std::optional<std::vector<policy::OriginId>> parse_origins(std::string_view body) {
    constexpr std::size_t kSize = sizeof(policy::OriginId);
    if (body.size() % kSize != 0) return std::nullopt;
    std::vector<policy::OriginId> ids;
    for (std::size_t at = 0; at < body.size(); at += kSize)
        ids.push_back(read_big_endian<policy::OriginId>(body.substr(at)));
    return ids;
}

std::string stripes(std::uint8_t id, const StripeOffer& offer) {
    std::string body{kExtended, static_cast<char>(id), offer.complete};
    for (const std::uint16_t port : offer.ports) append_big_endian(body, port);
    return framed(body);
}

std::optional<StripeOffer> parse_stripes(std::string_view body) {
    if (body.size() < 5 || body.size() % 2 == 0) return std::nullopt;
    StripeOffer offer{body[0] != 0, {}};
    for (std::size_t at = 1; at < body.size(); at += 2)
        offer.ports.push_back(read_big_endian<std::uint16_t>(body.substr(at)));
    return offer;
}

}  // namespace shoal::client::wire
