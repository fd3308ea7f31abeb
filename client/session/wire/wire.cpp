#include "client/session/wire/wire.hpp"
#include "common/net/big_endian.hpp"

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
    append_big_endian(body, piece);
    append_big_endian(body, start);
    append_big_endian(body, length);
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
    return read_big_endian<policy::PieceIndex>(body);
}

std::string slots(std::uint8_t id, std::uint8_t kind) {
    return framed({kExtended, static_cast<char>(id), static_cast<char>(kind)});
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
