#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>

/// The hosts of a channel, as a tracker lists them. These functions take the JSON of its API, and throw
/// nlohmann::json::exception if that has another form.
namespace shoal::client {

/// Prints the releases, the number of hosts in each state, and every host that needs attention.
/// @param now  by the tracker's clock
void print_channel_status(const std::string& name, const nlohmann::json& status, const nlohmann::json& hosts,
                          std::int64_t now);
/// Prints one line for each entry of `channels` in GET /api/v1/channels.
void print_channel_list(const nlohmann::json& channels);
void print_channel_hosts(const std::string& name, const nlohmann::json& hosts, std::int64_t now);

}  // namespace shoal::client
