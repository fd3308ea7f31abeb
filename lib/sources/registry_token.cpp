#include "sources/registry_token.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/text/parse_json.hpp"
#include "common/text/printable.hpp"
#include "common/text/text.hpp"

namespace shoal::sources {

std::map<std::string, std::string> parse_bearer_challenge(std::string_view header) {
    std::map<std::string, std::string> parameters;
    if (!equal_ignoring_case(take_until(header, ' '), "Bearer")) return parameters;
    while (!header.empty()) {
        std::string& value = parameters[lower_case(trimmed(take_until(header, '=')))];
        if (header.starts_with('"')) {
            header.remove_prefix(1);
            value = take_until(header, '"');
        }
        value += trimmed(take_until(header, ','));
    }
    return parameters;
}

std::optional<Grant> parse_grant(std::string_view body) {
    const nlohmann::json answer = try_parse_json(body);
    for (const char* name : {"token", "access_token"}) {
        if (!answer.contains(name) || !answer[name].is_string() || answer[name].get<std::string>().empty())
            continue;
        Grant grant{"Bearer " + printable(answer[name].get<std::string>())};  // it cannot add a header line
        if (answer.contains("expires_in") && answer["expires_in"].is_number_unsigned())
            grant.lifetime = std::chrono::seconds(
                std::min<std::uint64_t>(answer["expires_in"].get<std::uint64_t>(), 3600));
        return grant;
    }
    return std::nullopt;
}

}  // namespace shoal::sources
