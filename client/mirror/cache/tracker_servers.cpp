#include "client/mirror/cache/tracker_servers.hpp"

#include <fmt/format.h>

#include "common/base/log.hpp"
#include "common/net/url.hpp"
#include "common/text/url_secrets.hpp"

namespace shoal::mirror {

fetch::HttpRequest TrackerServer::request(std::string_view method, std::string_view target) const {
    fetch::HttpRequest request;
    request.method = method;
    request.url = fmt::format("{}/api/v1/{}", server_, target);
    request.route = fetch::Route::kTrackerApi;
    request.redirects = false;
    request.timeout = std::chrono::seconds(3);
    return request;
}

void TrackerServer::set_down(std::string_view why) {
    if (down_.exchange(true)) return;
    log::warning("the mirror cannot use a tracker, so several hosts may download a blob",
                 {{"tracker", without_url_secrets(server_)}, {"why", std::string(why)}});
}

void TrackerServer::set_up() {
    if (down_.exchange(false))
        log::info("the mirror uses a tracker again", {{"tracker", without_url_secrets(server_)}});
}

TrackerServers tracker_servers(const std::vector<std::string>& announce_urls) {
    TrackerServers servers;
    for (const std::string& url : announce_urls)
        if (fetch::is_http(url)) servers.emplace_back(split_url(url).value().server);
    return servers;
}

}  // namespace shoal::mirror
