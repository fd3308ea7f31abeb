#pragma once

#include <cstdint>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>

#include "channel/publication.hpp"
#include "channel/root_draft.hpp"
#include "client/remote/daemons.hpp"

namespace shoal::client {

/// A channel's file, and the signatures that it lacks.
void print_root(const channel::RootDraft& draft, const std::filesystem::path& file, bool as_json);
/// The current release. @param now  seconds since 1970
void print_latest(const channel::Publication& publication, std::int64_t now, bool as_json);

// These take the JSON of a tracker's API, and throw nlohmann::json::exception if it has another form.

/// The releases, the number of hosts on each, and the hosts that are behind.
void print_channel_status(const std::string& name, const nlohmann::json& status, const nlohmann::json& hosts,
                          std::int64_t now);
void print_channel_hosts(const std::string& name, const nlohmann::json& hosts, std::int64_t now);
void print_channel_log(const nlohmann::json& log);

/// The channels that daemons follow. Each answer is the list of channel-get.
void print_followed(const remote::Replies<nlohmann::json>& replies, bool as_json);

}  // namespace shoal::client
