#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

/// How a host tells a tracker its zone: by a tag in the peer id of its announces. That works over HTTP and
/// UDP, is stored and shared with the id, and means nothing to other trackers.
namespace shoal::zone_tag {

/// The tag follows the client's name and version (BEP 20).
inline constexpr std::size_t kOffset = 8;
inline constexpr std::size_t kLength = 5;
/// Its first character. libtorrent uses neither of them in the random part of an id.
inline constexpr char kNamed = '@';
inline constexpr char kSubnet = '=';

/// A tracker's `warning message` with this prefix names the site of a host whose tag is kSubnet.
inline constexpr std::string_view kSiteMessage = "zone ";

/// FNV-1a; never 0.
constexpr std::uint32_t hash(std::string_view name) {
    std::uint32_t value = 2166136261U;
    for (const char c : name) value = (value ^ static_cast<unsigned char>(c)) * 16777619U;
    return value == 0 ? 1 : value;
}

/// @param named  the zone's name was given, and is not only the host's subnet
inline std::string of_zone(std::string_view name, bool named) {
    constexpr std::string_view kDigits = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    std::string tag(1, named ? kNamed : kSubnet);
    for (std::size_t rest = hash(name); tag.size() < kLength; rest /= kDigits.size())
        tag += kDigits[rest % kDigits.size()];
    return tag;
}

/// Empty if the id has no tag.
inline std::string_view of_peer_id(std::string_view id) {
    if (id.size() < kOffset + kLength || !id.starts_with("-SH")) return {};
    return id[kOffset] == kNamed || id[kOffset] == kSubnet ? id.substr(kOffset, kLength) : std::string_view();
}

}  // namespace shoal::zone_tag
