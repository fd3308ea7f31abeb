#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>

/// Parses the token authentication of container registries (OCI Distribution Specification).
namespace shoal::sources {

/// Parses the parameters of a Bearer challenge (RFC 6750, 3). Returns none for another scheme.
std::map<std::string, std::string> parse_bearer_challenge(std::string_view header);

struct Grant {
    std::string authorization;  ///< the header's value; empty if the server needs none
    std::chrono::seconds lifetime{60};
};

/// Reads a token service's answer. Returns nothing if it has no token.
std::optional<Grant> parse_grant(std::string_view body);

}  // namespace shoal::sources
