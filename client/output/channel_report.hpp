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

/// Takes the JSON of a tracker's API, and throws nlohmann::json::exception if it has another form.
void print_channel_log(const nlohmann::json& log);

/// The result of `follow CHANNEL`. Each answer is one entry of channel-get.
void print_following(const remote::Replies<nlohmann::json>& replies, bool as_json);
/// The channels that daemons follow. Each answer is the list of channel-get.
void print_followed(const remote::Replies<nlohmann::json>& replies, bool as_json);

}  // namespace shoal::client
