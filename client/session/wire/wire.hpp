#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/policy/types.hpp"
#include "client/policy/zones/zone_message.hpp"

/// The messages that the plugin writes itself, as bytes, length prefix included.
namespace shoal::client::wire {

/// BEP 3, BEP 6 and BEP 10.
std::string keep_alive();
std::string choke();
std::string unchoke();
std::string have(policy::PieceIndex piece);
std::string have_all();
std::string reject(policy::PieceIndex piece, std::uint32_t start, std::uint32_t length);
std::string have_none();
std::string bitfield(std::string_view bits);
/// @param id  what the receiver's handshake calls the message
std::string dont_have(std::uint8_t id, policy::PieceIndex piece);
/// @param kind  an EqualSlots::Message
std::string slots(std::uint8_t id, std::uint8_t kind);
std::string zone(std::uint8_t id, const policy::ZoneMessage& message);
/// The body of zone(); nothing for an unknown kind or a short message. Further bytes are ignored.
std::optional<policy::ZoneMessage> parse_zone(std::string_view body);
/// Without a checksum, it reports that the piece has arrived damaged.
std::string check(std::uint8_t id, policy::PieceIndex piece, std::string_view checksum);
/// @param item  at most 1,200 bytes
std::string item(std::uint8_t id, std::string_view item);
std::string origins(std::uint8_t id, const std::vector<policy::OriginId>& ids);
/// The body of origins(); nothing where it is not a whole number of ids.
std::optional<std::vector<policy::OriginId>> parse_origins(std::string_view body);

/// A host's stripes of a torrent.
struct StripeOffer {
    bool complete = false;             ///< the host has the whole torrent
    std::vector<std::uint16_t> ports;  ///< one for each stripe
};
std::string stripes(std::uint8_t id, const StripeOffer& offer);
/// The body of stripes(); nothing unless it has at least two whole ports.
std::optional<StripeOffer> parse_stripes(std::string_view body);

inline constexpr std::string_view kHandshakeKey = "shoal";
inline constexpr std::string_view kRationKey = "ration";
inline constexpr std::string_view kSkipsKey = "skips";
/// Of that bitfield. It bounds the origin's search for a piece that the peer takes.
inline constexpr std::size_t kMaxSkipsBytes = 2048;
inline constexpr std::string_view kOriginsMessage = "shoal_origins";
/// What we call it. libtorrent and its own plugins use 1 to 8.
inline constexpr std::uint8_t kOriginsId = 27;
inline constexpr std::string_view kSlotsMessage = "shoal_slots";
inline constexpr std::uint8_t kSlotsId = 30;
/// Also the key of the zone's name in the handshake.
inline constexpr std::string_view kZoneMessage = "shoal_zone";
inline constexpr std::uint8_t kZoneId = 31;
inline constexpr std::string_view kZoneHostKey = "shoal_zone_host";
inline constexpr std::string_view kItemMessage = "shoal_item";
inline constexpr std::uint8_t kItemId = 29;
inline constexpr std::string_view kCheckMessage = "shoal_check";
inline constexpr std::uint8_t kCheckId = 33;
inline constexpr std::string_view kStripesMessage = "shoal_stripes";
inline constexpr std::uint8_t kStripesId = 32;
inline constexpr std::string_view kStripeHostKey = "shoal_host";

}  // namespace shoal::client::wire
