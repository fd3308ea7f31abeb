#include "client/mirror/allowed_clients.hpp"

#include <fnmatch.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstring>

#include "common/base/error.hpp"
#include "common/net/ip_networks.hpp"
#include "common/posix/file_descriptor.hpp"

namespace shoal::mirror {
namespace {

struct RouteQuery {
    nlmsghdr header;
    rtmsg route;
    rtattr destination;
    std::array<char, 16> address;
};

/// Returns 0 if the answer has no such attribute.
unsigned output_interface(std::string_view attributes) {
    rtattr attribute{};
    unsigned index = 0;
    while (attributes.size() >= sizeof attribute + sizeof index) {
        std::memcpy(&attribute, attributes.data(), sizeof attribute);
        if (attribute.rta_len < sizeof attribute) break;
        if (attribute.rta_type == RTA_OIF)
            std::memcpy(&index, attributes.data() + sizeof attribute, sizeof index);
        attributes.remove_prefix(std::min<std::size_t>(RTA_ALIGN(attribute.rta_len), attributes.size()));
    }
    return index;
}

}  // namespace

void AllowedClients::validate(const std::vector<std::string>& rules) {
    for (const std::string& rule : rules) {
        // A mistyped network must not pass as the name of an interface.
        const bool is_interface = rule.find_first_of("/: ") == std::string::npos &&
                                  rule.find_first_not_of("0123456789.*") != std::string::npos;
        if (!is_interface && !IpNetwork::parse(rule))
            throw Error(ExitCode::kUsage, "--mirror-clients " + rule,
                        "this is neither a network nor an interface",
                        "write it like 10.244.0.0/16, cni0 or 'cali*'");
    }
}

AllowedClients::AllowedClients(const std::vector<std::string>& rules) {
    for (const std::string& rule : rules) {
        if (const auto network = IpNetwork::parse(rule))
            networks_.push_back(*network);
        else
            interfaces_.push_back(rule);
    }
}

bool AllowedClients::allows(const IpAddress& client, const InterfaceLookup& interface_of) const {
    if (client.is_loopback() || (networks_.empty() && interfaces_.empty())) return true;
    if (any_contains(networks_, client)) return true;
    const std::string name = interface_of(client);
    return !name.empty() && std::ranges::any_of(interfaces_, [&](const std::string& glob) {
        return ::fnmatch(glob.c_str(), name.c_str(), 0) == 0;
    });
}

std::string interface_towards(const IpAddress& address) {
    const std::string_view bytes = address.bytes();
    RouteQuery query{};
    query.header.nlmsg_len = static_cast<std::uint32_t>(offsetof(RouteQuery, address) + bytes.size());
    query.header.nlmsg_type = RTM_GETROUTE;
    query.header.nlmsg_flags = NLM_F_REQUEST;
    query.route.rtm_family = address.is_v6() ? AF_INET6 : AF_INET;
    query.route.rtm_dst_len = static_cast<unsigned char>(8 * bytes.size());
    query.destination = {static_cast<unsigned short>(sizeof(rtattr) + bytes.size()), RTA_DST};
    std::ranges::copy(bytes, query.address.begin());

    const FileDescriptor kernel(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE));
    if (::send(kernel.get(), &query, query.header.nlmsg_len, 0) < 0) return {};
    // The kernel has answered when send() returns.
    std::array<char, 4096> answer{};
    const ssize_t size = ::recv(kernel.get(), answer.data(), answer.size(), MSG_DONTWAIT);
    nlmsghdr header{};
    std::memcpy(&header, answer.data(), sizeof header);
    constexpr ssize_t kAttributes = offsetof(RouteQuery, destination);
    if (size < kAttributes || header.nlmsg_type != RTM_NEWROUTE) return {};
    const unsigned index = output_interface({answer.data() + kAttributes, answer.data() + size});
    std::array<char, IF_NAMESIZE> name{};
    return ::if_indextoname(index, name.data()) == nullptr ? "" : name.data();
}

}  // namespace shoal::mirror
