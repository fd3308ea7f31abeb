#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "channel/root.hpp"

namespace shoal::channel {

/// A root is due for renewal this many seconds before it expires.
inline constexpr std::int64_t kRootRenewalPeriod = std::int64_t{30} * 24 * 3600;

struct ExpiryNotice {
    bool expired = false;         ///< false: it will soon
    std::string text;             ///< for people, without advice
    std::string_view document{};  ///< "head" or "root"
};

/// Returns the most urgent notice, or nothing if no renewal is due. A head is due in the last third of its
/// lifetime, because watchers renew it after a half.
/// @param head_expires  0: there is no head
std::optional<ExpiryNotice> expiry_notice(UnixSeconds root_expires, UnixSeconds head_expires,
                                          std::int64_t head_lifetime, UnixSeconds now);

}  // namespace shoal::channel
