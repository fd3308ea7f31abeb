#include "client/channels/init/tracker_address.hpp"

#include <algorithm>
#include <tuple>

#include "common/base/error.hpp"
#include "common/fleet/fleet_file.hpp"
#include "common/net/interface_addresses.hpp"
#include "common/net/kernel_routes.hpp"
#include "common/net/resolve_name.hpp"
#include "common/text/text.hpp"

namespace shoal::client {

namespace {

std::pair<std::string, std::uint16_t> tracker_host_and_port(const std::string& url) {
    constexpr std::uint16_t kHttpPort = 80;
    std::string host = fleet::url_origin(url);
    host.erase(0, host.find("//") + 2);
    const std::size_t colon = host.rfind(':');
    const auto port =
        colon == std::string::npos ? std::nullopt : parse_number<std::uint16_t>(host.substr(colon + 1));
    if (port) host.resize(colon);
    std::erase_if(host, [](char c) { return c == '[' || c == ']'; });
    return {host, port.value_or(kHttpPort)};
}

}  // namespace

std::string own_tracker_url() {
    constexpr std::uint16_t kTrackerPort = 6969;
    std::vector<InterfaceAddress> addresses = interface_addresses();
    std::erase_if(addresses, [](const InterfaceAddress& own) {
        return own.address.is_loopback() || is_link_local(own.address) || own.is_container_bridge ||
               !own.has_carrier;
    });
    if (addresses.empty())
        throw Error(ExitCode::kUsage, "--tracker",
                    "it is required, because this machine has no network address",
                    "write it like http://10.0.0.1:6969/announce");
    const std::vector<KernelRoute> routes = kernel_routes();
    const auto rank = [&](const InterfaceAddress& own) {
        return std::tuple(is_public(own.address), !has_default_route(routes, own.device()),
                          own.address.is_v6(), own.address);
    };
    return "http://" + Endpoint{std::ranges::min(addresses, {}, rank).address, kTrackerPort}.to_string() +
           "/announce";
}

bool is_loopback_tracker(const std::string& url) {
    const std::string host = tracker_host_and_port(url).first;
    const auto address = IpAddress::parse(host);
    return host == "localhost" || (address && (address->is_loopback() || address->is_unspecified()));
}

std::optional<Endpoint> local_tracker_endpoint(const std::string& url) {
    const auto [host, port] = tracker_host_and_port(url);
    if (!url.starts_with("http://")) return std::nullopt;
    for (const IpAddress& address : resolve_name(host)) {
        if (!address.is_loopback() &&
            std::ranges::count(interface_addresses(), address, &InterfaceAddress::address) == 0)
            continue;
        // A machine may resolve its own name to a loopback address.
        return Endpoint{address.is_loopback() && !is_loopback_tracker(url) ? IpAddress::v4({}) : address,
                        port};
    }
    return std::nullopt;
}

}  // namespace shoal::client
