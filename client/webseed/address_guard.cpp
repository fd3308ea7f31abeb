#include "client/webseed/address_guard.hpp"

#include <array>

#include "common/net/ip_networks.hpp"

namespace shoal::webseed {
namespace {

bool is_private(const IpAddress& address) {
    static const std::array<IpNetwork, 8> networks{
        *IpNetwork::parse("10.0.0.0/8"),     *IpNetwork::parse("172.16.0.0/12"),
        *IpNetwork::parse("192.168.0.0/16"), *IpNetwork::parse("127.0.0.0/8"),
        *IpNetwork::parse("169.254.0.0/16"), *IpNetwork::parse("fc00::/7"),
        *IpNetwork::parse("fe80::/10"),      *IpNetwork::parse("::1/128")};
    return any_contains(networks, address);
}

}  // namespace

bool AddressGuard::allows(const IpAddress& address) {
    const bool is_guarded = rules_.strangers && is_private(address);
    if (!rules_.networks.empty() && !any_contains(rules_.networks, address)) {
        refusal_ = address.to_string() + " is not allowed by --peers-from";
    } else if (is_guarded && has_query_) {
        refusal_ = "--profile internet forbids URLs with a query on private addresses";
    } else if (is_guarded && was_public_) {
        refusal_ = "--profile internet forbids a redirect from a public to a private address";
    } else {
        was_public_ = was_public_ || !is_private(address);
        return true;
    }
    return false;
}

}  // namespace shoal::webseed
