#include "tracker/shared/redis_facts.hpp"

namespace shoal::tracker {
namespace {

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
