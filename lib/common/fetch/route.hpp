#pragma once

#include <optional>
#include <string>
#include <string_view>

/// Decides which HTTP requests go through a proxy. The rule is documented in docs/client.md, "Proxies".
namespace shoal::fetch {

/// The kind of server that a request goes to.
enum class Route {
    /// Announces, web seeds and daemons: never through a proxy, like the connections to peers.
    kDirect,
    /// A tracker's API, whose requests may carry a token: through SHOAL_PROXY, and through no other proxy.
    kTrackerApi,
    /// A file that the user names by its URL: through SHOAL_PROXY, or else through the proxy of http_proxy,
    /// https_proxy or all_proxy, unless that proxy could read a password in the URL.
    kFile,
};

/// The value for CURLOPT_PROXY; empty: no proxy. Nothing: libcurl reads the standard variables, again after
/// each redirect. In both cases libcurl applies no_proxy.
std::optional<std::string> proxy_setting(Route route, const std::string& url);

/// The proxy that a request to `url` goes through, without its user and password; empty: none.
std::string proxy_in_use(Route route, const std::string& url);

/// `why` a request failed, followed by the proxy that it went through, or by the one that the environment
/// names and that it did not use. Unchanged where no proxy is configured for `url`.
std::string with_proxy_note(std::string why, Route route, const std::string& url);

}  // namespace shoal::fetch
