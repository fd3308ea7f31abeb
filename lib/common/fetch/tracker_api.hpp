#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <utility>

#include "common/fetch/http_request.hpp"
#include "common/net/url.hpp"

namespace shoal::fetch {

/// A GET of a tracker's API. It follows no redirect and uses only the proxy that may see a token.
inline HttpRequest tracker_request(std::string url) {
    HttpRequest request;
    request.url = std::move(url);
    request.redirects = false;
    request.route = Route::kTrackerApi;
    return request;
}

/// Makes the requests to the API of one shoal-tracker (docs/openapi.yaml).
struct TrackerApi {
    std::string tracker;                   ///< any HTTP(S) URL on its server, such as the announce URL
    Authorize authorize{};                 ///< adds the fleet's token to a request that has none
    std::string token{};                   ///< empty: none
    std::chrono::milliseconds timeout{0};  ///< for each request; zero: none
    bool redirects = false;                ///< `authorize` may turn them off

    /// Returns SCHEME://AUTHORITY.
    [[nodiscard]] std::string server() const { return std::string(split_url(tracker).value().server); }
    /// @param path  below /api/v1/, with its query
    [[nodiscard]] std::string url(const std::string& path) const { return server() + "/api/v1/" + path; }

    /// Throws what `authorize` throws.
    [[nodiscard]] HttpRequest request(std::string_view method, const std::string& path) const {
        HttpRequest result = tracker_request(url(path));
        result.method = method;
        result.timeout = timeout;
        result.redirects = redirects;
        if (!token.empty()) result.headers.push_back("Authorization: Bearer " + token);
        if (authorize) authorize(result);
        return result;
    }
};

}  // namespace shoal::fetch
