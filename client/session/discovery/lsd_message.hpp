#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/net/ip_address.hpp"

namespace shoal::client {

/// An announce of local service discovery (BEP 14).
struct LsdMessage {
    static constexpr std::size_t kMaxBytes = 1500;

    std::uint16_t port = 0;
    std::vector<std::array<std::uint8_t, 20>> info_hashes{};  ///< those of v2 are truncated
    std::string cookie{};                                     ///< by which the sender recognises it

    bool operator==(const LsdMessage&) const = default;
};

/// The multicast group and its port.
Endpoint lsd_group(bool v6);

std::string encode_lsd(const LsdMessage& message, bool v6);
/// Returns nothing if the packet is too long, or is not an announce with a port and an info-hash.
std::optional<LsdMessage> parse_lsd(std::string_view packet);

}  // namespace shoal::client
