#include "channel/expiry.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>

#include "common/text/units.hpp"

namespace shoal::channel {

std::optional<ExpiryNotice> expiry_notice(UnixSeconds root_expires, UnixSeconds head_expires,
                                          std::int64_t head_lifetime, UnixSeconds now) {
    const auto notice = [now](const char* what, UnixSeconds at, const char* consequence) {
        constexpr std::int64_t kMaxShown = std::int64_t{1} << 40;
        const std::string time =
            format_duration(std::chrono::seconds(std::min(std::abs(at - now), kMaxShown)));
        if (at > now) return ExpiryNotice{false, fmt::format("the {} expires in {}", what, time), what};
        return ExpiryNotice{true, fmt::format("the {} expired {} ago, so {}", what, time, consequence), what};
    };
    const auto root = notice("root", root_expires, "hosts accept no release");
    const bool head_is_due = head_expires != 0 && head_expires - now <= head_lifetime / 3;
    if (head_is_due && head_expires <= root_expires && !root.expired)
        return notice("head", head_expires, "new hosts get no release");
    return root_expires - now <= kRootRenewalPeriod ? std::optional(root) : std::nullopt;
}

}  // namespace shoal::channel
