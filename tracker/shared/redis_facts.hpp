#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "tracker/shared/redis_connection.hpp"

/// What a Redis says about itself. Access lists often forbid INFO and ROLE (`-@dangerous`); then HELLO is
/// asked, which they cannot forbid. All throw RedisFailure.
namespace shoal::tracker {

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
