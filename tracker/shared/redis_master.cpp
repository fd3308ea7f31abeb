#include "tracker/shared/redis_master.hpp"

#include <optional>
#include <string>
#include <string_view>

#include "common/net/ip_address.hpp"

namespace shoal::tracker {
namespace {

using Connection = std::unique_ptr<RedisConnection>;

void log_in(RedisConnection& connection, const RedisAddress& address) {
    if (address.user.empty()) {
        connection.command({"AUTH", address.password});
    } else {
        connection.command({"AUTH", address.user, address.password});
    }
}

/// A replica answers reads and refuses writes.
Connection connect_as_master(const RedisNode& node, const RedisAddress& address,
                             std::chrono::milliseconds timeout) {
    auto connection = std::make_unique<RedisConnection>(node, timeout, address.tls);
    if (!address.password.empty()) log_in(*connection, address);
    const std::string role = redis_role(*connection);
    if (role == "sentinel")
        throw RedisFailure(RedisFailure::Kind::kRefused,
                           "the server is a Sentinel: use redis+sentinel://HOST:PORT/NAME");
    if (is_redis_cluster(*connection))
        throw RedisFailure(RedisFailure::Kind::kRefused,
                           "Redis Cluster is not supported: use a server with cluster mode disabled");
    if (role != "master")
        throw RedisFailure(RedisFailure::Kind::kAway,
                           "the server is a replica, and only the master accepts writes");
    connection->command({"SELECT", std::to_string(address.database)});
    return connection;
}

/// The master as one Sentinel knows it, as the guidelines for Sentinel clients ask.
Connection connect_through_sentinel(const RedisNode& sentinel, const RedisAddress& address,
                                    std::chrono::milliseconds timeout) {
    RedisConnection asked(sentinel, timeout, address.tls);
    const RedisConnection::Arguments question{"SENTINEL", "get-master-addr-by-name", address.master_name};
    RedisReply reply;
    try {
        reply = asked.command(question);
    } catch (const RedisFailure& failure) {
        // Most Sentinels ask for no password; one that does has that of its Redis.
        if (address.password.empty() || !std::string_view(failure.what()).starts_with("NOAUTH")) throw;
        log_in(asked, address);
        reply = asked.command(question);
    }
    const auto parts = list_of(*reply);
    if (parts.empty())
        throw RedisFailure(RedisFailure::Kind::kRefused,
                           "the Sentinel has no master named '" + address.master_name + "'");
    const auto port = parts.size() == 2 ? parse_port(text_of(*parts[1])) : std::nullopt;
    if (!port) throw RedisFailure(RedisFailure::Kind::kAway, "the Sentinel returned no master address");
    const RedisNode master{std::string(text_of(*parts[0])), *port};
    try {
        return connect_as_master(master, address, timeout);
    } catch (const RedisFailure& failure) {
        throw RedisFailure(failure.kind(), "its master " + master.to_string() + ": " + failure.what());
    }
}

/// Null where the command is forbidden or was renamed.
RedisReply ask_if_allowed(RedisConnection& connection, std::string_view command) {
    try {
        return connection.command({command});
    } catch (const RedisFailure& failure) {
        const std::string_view why = failure.what();
        if (why.starts_with("NOPERM") || why.starts_with("ERR unknown command")) return nullptr;
        throw;
    }
}

std::string hello_field(RedisConnection& connection, std::string_view name) {
    const RedisReply reply = connection.command({"HELLO", "2"});
    const auto parts = list_of(*reply);
    for (std::size_t i = 0; i + 1 < parts.size(); i += 2)
        if (text_of(*parts[i]) == name) return std::string(text_of(*parts[i + 1]));
    return {};
}

}  // namespace

std::unique_ptr<RedisConnection> connect_to_master(const RedisAddress& address,
                                                   std::chrono::milliseconds timeout) {
    auto kind = RedisFailure::Kind::kRefused;
    std::string why;
    for (const RedisNode& node : address.nodes) {
        try {
            return address.master_name.empty() ? connect_as_master(node, address, timeout)
                                               : connect_through_sentinel(node, address, timeout);
        } catch (const RedisFailure& failure) {
            if (failure.kind() == RedisFailure::Kind::kAway) kind = RedisFailure::Kind::kAway;
            if (!why.empty()) why += "; ";
            if (address.nodes.size() > 1) why += node.to_string() + ": ";
            why += failure.what();
        }
    }
    throw RedisFailure(kind, why);
}

std::string redis_role(RedisConnection& connection) {
    const RedisReply reply = ask_if_allowed(connection, "ROLE");
    if (!reply) return hello_field(connection, "role");
    const auto parts = list_of(*reply);
    return parts.empty() ? std::string() : std::string(text_of(*parts[0]));
}

std::string redis_version(RedisConnection& connection) {
    const auto info = redis_info(connection);
    return info ? std::string(info_field(*info, "redis_version")) : hello_field(connection, "version");
}

bool is_redis_cluster(RedisConnection& connection) {
    const auto info = redis_info(connection);
    return info ? info_field(*info, "cluster_enabled") == "1" : hello_field(connection, "mode") == "cluster";
}

std::optional<std::string> redis_info(RedisConnection& connection) {
    const RedisReply reply = ask_if_allowed(connection, "INFO");
    if (!reply) return std::nullopt;
    return std::string(text_of(*reply));
}

std::string_view info_field(std::string_view info, std::string_view name) {
    const std::string label = std::string(name) + ":";
    auto at = info.find(label);
    while (at != std::string_view::npos && at != 0 && info[at - 1] != '\n') at = info.find(label, at + 1);
    if (at == std::string_view::npos) return {};
    info.remove_prefix(at + label.size());
    return info.substr(0, info.find_first_of("\r\n"));
}

}  // namespace shoal::tracker
