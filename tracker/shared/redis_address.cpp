#include "tracker/shared/redis_address.hpp"

#include <fmt/format.h>

#include <optional>

#include "common/base/error.hpp"
#include "common/net/ip_address.hpp"
#include "common/net/url.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/text.hpp"

namespace shoal::tracker {
namespace {

[[noreturn]] void refuse(std::string_view why) {
    throw Error(ExitCode::kUsage, "--shared", why, "for example redis://:PASSWORD@10.0.0.5:6379/0");
}

/// HOST[:PORT] or [ADDR6][:PORT]
RedisNode parse_node(std::string_view text, std::uint16_t default_port) {
    RedisNode node;
    node.port = default_port;
    std::string_view port;
    if (text.starts_with('[')) {
        const auto end = text.find(']');
        const auto literal = IpAddress::parse(text.substr(1, end - 1));
        if (end == std::string_view::npos || !literal || !literal->is_v6())
            refuse("the host in brackets is not a valid IPv6 address");
        node.host = std::string(text.substr(1, end - 1));
        port = text.substr(end + 1);
    } else {
        const auto colon = text.find(':');
        node.host = std::string(text.substr(0, colon));
        port = colon == std::string_view::npos ? std::string_view{} : text.substr(colon);
    }
    if (node.host.empty()) refuse("the URL has no host");
    if (port.empty()) return node;
    const auto number = port[0] == ':' ? parse_port(port.substr(1)) : std::nullopt;
    if (!number || *number == 0) refuse("the port is not a number from 1 to 65535");
    node.port = *number;
    return node;
}

}  // namespace

std::string RedisNode::to_string() const {
    const bool v6 = host.contains(':');
    return fmt::format("{}{}{}:{}", v6 ? "[" : "", host, v6 ? "]" : "", port);
}

RedisAddress RedisAddress::parse(std::string_view url) {
    constexpr std::uint16_t kRedisPort = 6379;
    constexpr std::uint16_t kSentinelPort = 26379;
    constexpr unsigned kMostDatabases = 65535;
    RedisAddress address;
    const UrlText parts = split_url(url).value_or(UrlText());
    const std::string_view scheme = parts.scheme;
    const bool sentinel = scheme.ends_with("+sentinel");
    const std::string_view service = scheme.substr(0, scheme.find('+'));
    if ((service != "redis" && service != "rediss") || (!sentinel && service != scheme))
        refuse("the URL must begin with redis://, rediss://, redis+sentinel:// or rediss+sentinel://");
    if (service == "rediss") address.tls.emplace();
    url = parts.rest;  // The password may contain '/', '?' and '#'.
    if (const auto at = url.rfind('@'); at != std::string_view::npos) {
        const std::string_view login = url.substr(0, at);
        const auto colon = login.find(':');
        if (colon == std::string_view::npos) refuse("the credentials must have the form [USER]:PASSWORD@");
        const auto user = percent_decoded(login.substr(0, colon));
        const auto password = percent_decoded(login.substr(colon + 1));
        if (!user || !password) refuse("the password or user name has an invalid % escape");
        address.user = *user;
        address.password = *password;
        url.remove_prefix(at + 1);
    }
    std::string_view nodes = take_until(url, '/');
    if (nodes.ends_with(',')) refuse("the URL has no host after its last comma");
    do {
        address.nodes.push_back(parse_node(take_until(nodes, ','), sentinel ? kSentinelPort : kRedisPort));
    } while (!nodes.empty());
    if (sentinel) {
        address.master_name = std::string(take_until(url, '/'));
        if (address.master_name.empty())
            refuse("the URL has no master name, as in redis+sentinel://HOST:26379/NAME");
    }
    if (url.empty()) return address;
    const auto number = parse_number<unsigned>(url);
    if (!number || *number > kMostDatabases) refuse("the database is not a number from 0 to 65535");
    address.database = *number;
    return address;
}

std::string RedisAddress::to_string() const {
    std::string text;
    for (const RedisNode& node : nodes) text += (text.empty() ? "" : ",") + node.to_string();
    if (!master_name.empty()) text += "/" + master_name;
    return text + "/" + std::to_string(database);
}

}  // namespace shoal::tracker
