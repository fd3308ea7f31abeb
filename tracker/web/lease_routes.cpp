#include "tracker/web/lease_routes.hpp"

#include <string>

#include "tracker/protocol/query.hpp"
#include "tracker/web/json_answer.hpp"

namespace shoal::tracker {
namespace {

/// Empty if the query has no valid holder.
std::string lease_holder(std::string_view text) {
    constexpr std::size_t kLongest = 64;
    Query query(text);
    for (std::string_view name, value; query.next(name, value);) {
        if (name == "holder" && value.size() <= kLongest &&
            value.find_first_not_of("0123456789abcdefghijklmnopqrstuvwxyz") == std::string_view::npos)
            return std::string(value);
    }
    return {};
}

}  // namespace

void answer_lease(Leases& leases, const http::Request& request, http::Response& response) {
    if (request.method != "PUT" && request.method != "DELETE")
        return answer_method_not_allowed(response, "PUT, DELETE");
    const auto key = LeaseKey::from_hex(request.path.substr(kLeasesPath.size()));
    if (!key) return answer_error(response, 400, "the key of a lease must be 40 hexadecimal digits");
    const std::string holder = lease_holder(request.query);
    if (holder.empty())
        return answer_error(response, 400, "'holder' must be 1 to 64 digits and lower-case letters");
    if (request.method == "DELETE") {
        leases.release(*key, holder);
        return answer_json(response, "{}");
    }
    const bool granted = leases.acquire(*key, holder, std::chrono::steady_clock::now());
    answer_json(response, granted ? R"({"granted":true})" : R"({"granted":false})");
}

}  // namespace shoal::tracker
