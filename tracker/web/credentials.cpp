#include "tracker/web/credentials.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>

#include "channel/root.hpp"
#include "common/fleet/fleet.hpp"
#include "common/net/interface_addresses.hpp"
#include "common/net/socket_user.hpp"
#include "common/posix/machine_name.hpp"
#include "common/text/text.hpp"

namespace shoal::tracker {
namespace {

/// A page whose name was rebound to this machine's address sends that name, and so do many proxies.
bool names_this_machine(std::string_view host) {
    if (host.starts_with('[')) return true;
    const std::string_view name = take_until(host, ':');
    return name.empty() || IpAddress::parse(name) || equal_ignoring_case(name, "localhost") ||
           equal_ignoring_case(name, machine_name());
}

}  // namespace

bool is_local_caller(const http::Request& request) {
    constexpr std::array kSentForOthers{
        "Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP",
        "Via",       "Origin"};
    // By default, nginx adds no header, but speaks HTTP/1.0.
    if (request.version == 10 && !request.header("Host").empty()) return false;
    const IpAddress& sender = request.remote.address;
    return std::ranges::all_of(kSentForOthers,
                               [&](const char* name) { return request.header(name).empty(); }) &&
           names_this_machine(request.header("Host")) &&
           (sender.is_loopback() || source_address_for(sender) == sender);
}

bool is_own_user(const http::Request& request) {
    const auto user = client_user(request.socket);
    return user && (user->id == 0 || user->id == ::geteuid());
}

bool has_access_keys(const http::Request& request) {
    return !request.header(channel::kAccessKeysHeader).empty();
}

bool has_access_key(const http::Request& request, const ChannelView& channel) {
    if (!has_access_keys(request)) return false;
    const std::vector<std::string_view> sent = split_at(request.header(channel::kAccessKeysHeader), ',');
    const auto is_sent = [&](const channel::FileSignature& signature) {
        const std::string key = channel::access_key_of(signature);
        return std::ranges::any_of(sent, [&](std::string_view one) { return fleet::same_secret(one, key); });
    };
    // Copies of a file may have their signatures in another order.
    const auto is_shown = [&](const std::shared_ptr<const std::string>& file) {
        return std::ranges::any_of(channel::read_unfinished_root(*file, "a root").signatures, is_sent);
    };
    return is_shown(channel.root) || std::ranges::any_of(channel.earlier_roots, is_shown);
}

}  // namespace shoal::tracker
