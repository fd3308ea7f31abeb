#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace shoal {

/// As %XX every byte that may not stand anywhere in a URL as it is (RFC 3986, 2.3).
/// @param kept  bytes that stay too, such as '/'
std::string percent_encoded(std::string_view text, std::string_view kept = {});

/// Nothing where a '%' has no two hex digits behind it. A '+' stays one.
std::optional<std::string> percent_decoded(std::string_view text);

}  // namespace shoal
