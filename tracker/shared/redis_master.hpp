#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "tracker/shared/redis_address.hpp"
#include "tracker/shared/redis_connection.hpp"

namespace shoal::tracker {

/// Of a connection to Redis, and of each reply, where nothing waits for an answer on purpose.
inline constexpr std::chrono::seconds kRedisTimeout{3};

/// Connects to the Redis that takes writes: of several addresses the one that is the master, of Sentinels the
/// one that they name. Says password and database. Asked anew for each connection, it follows a failover.
///
/// Throws RedisFailure, which tells of each address why it would not do; kRefused only where waiting helps at
/// none of them.
/// @param timeout  of connecting to each, and of each reply
std::unique_ptr<RedisConnection> connect_to_master(const RedisAddress& address,
                                                   std::chrono::milliseconds timeout);

/// "master", "sentinel", or another word for a replica.
std::string redis_role(RedisConnection& connection);
/// "7.0.15"
std::string redis_version(RedisConnection& connection);
bool is_redis_cluster(RedisConnection& connection);

/// The text of INFO; nothing where that command is forbidden or was renamed.
std::optional<std::string> redis_info(RedisConnection& connection);
/// Empty where `info` has no such field.
std::string_view info_field(std::string_view info, std::string_view name);

}  // namespace shoal::tracker
