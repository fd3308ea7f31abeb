#include "client/mirror/cache/tracker_servers.hpp"

#include "common/base/log.hpp"
#include "common/text/url_secrets.hpp"

namespace shoal::mirror {

void TrackerServer::set_down(std::string_view why) {
    if (down_.exchange(true)) return;
    log::warning("the mirror cannot use a tracker, so several hosts may download a blob",
                 {{"tracker", without_url_secrets(api_.server())}, {"why", std::string(why)}});
}

void TrackerServer::set_up() {
    if (down_.exchange(false))
        log::info("the mirror uses a tracker again", {{"tracker", without_url_secrets(api_.server())}});
}

TrackerServers tracker_servers(const std::vector<std::string>& announce_urls) {
    TrackerServers servers;
    for (const std::string& url : announce_urls)
        if (fetch::is_http(url)) servers.emplace_back(url);
    return servers;
}

}  // namespace shoal::mirror
