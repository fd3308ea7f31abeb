#include "client/session/wire/wire.hpp"

namespace shoal::client::wire {
namespace {

enum Message : std::uint8_t {
    kChoke = 0,
    kUnchoke = 1,
    kHave = 4,
    kHaveAll = 14,
    kReject = 16,
    kAllowedFast = 17,
    kExtended = 20
};

template <typename Integer>
void put(std::string& out, Integer value) {
    for (int shift = 8 * (static_cast<int>(sizeof(Integer)) - 1); shift >= 0; shift -= 8) {
        out.push_back(static_cast<char>(static_cast<std::uint8_t>(value >> shift)));
    }
}

template <typename Integer>
Integer get(std::string_view bytes) {
    Integer value = 0;
    for (const char byte : bytes.substr(0, sizeof(Integer)))
        value = static_cast<Integer>(value << 8 | static_cast<std::uint8_t>(byte));
    return value;
}

std::string framed(const std::string& body) {
    std::string out;
    put(out, static_cast<std::uint32_t>(body.size()));
    return out + body;
}

std::string about_piece(std::string head, policy::PieceIndex piece) {
    put(head, piece);
    return framed(head);
}

}  // namespace

std::string keep_alive() {
    return framed({});
}

std::string have(policy::PieceIndex piece) {
    return about_piece({kHave}, piece);
}

std::string allowed_fast(policy::PieceIndex piece) {
    return about_piece({kAllowedFast}, piece);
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
    put(body, piece);
    put(body, start);
    put(body, length);
    return framed(body);
}

std::string dont_have(std::uint8_t id, policy::PieceIndex piece) {
    return about_piece({kExtended, static_cast<char>(id)}, piece);
}

std::string import_request(std::uint8_t id, policy::PieceIndex piece) {
    return about_piece({kExtended, static_cast<char>(id)}, piece);
}

std::optional<policy::PieceIndex> parse_import_request(std::string_view body) {
    if (body.size() != sizeof(policy::PieceIndex)) return std::nullopt;
    return get<policy::PieceIndex>(body);
}

std::string slots(std::uint8_t id, std::uint8_t kind) {
    return framed({kExtended, static_cast<char>(id), static_cast<char>(kind)});
}

std::string item(std::uint8_t id, std::string_view item) {
    std::string body(1, kExtended);
    put(body, id);
    return framed(body.append(item));
}

std::string origins(std::uint8_t id, const std::vector<policy::OriginId>& ids) {
    std::string body(1, kExtended);
    put(body, id);
    for (const policy::OriginId origin : ids) put(body, origin);
    return framed(body);
}

std::optional<std::vector<policy::OriginId>> parse_origins(std::string_view body) {
    constexpr std::size_t kSize = sizeof(policy::OriginId);
    if (body.size() % kSize != 0) return std::nullopt;
    std::vector<policy::OriginId> ids;
    for (std::size_t at = 0; at < body.size(); at += kSize)
        ids.push_back(get<policy::OriginId>(body.substr(at)));
    return ids;
}

std::string stripes(std::uint8_t id, const StripeOffer& offer) {
    std::string body{kExtended, static_cast<char>(id), offer.complete};
    for (const std::uint16_t port : offer.ports) put(body, port);
    return framed(body);
}

std::optional<StripeOffer> parse_stripes(std::string_view body) {
    if (body.size() < 5 || body.size() % 2 == 0) return std::nullopt;
    StripeOffer offer{body[0] != 0, {}};
    for (std::size_t at = 1; at < body.size(); at += 2)
        offer.ports.push_back(get<std::uint16_t>(body.substr(at)));
    return offer;
}

}  // namespace shoal::client::wire
