#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "client/daemon/api/engine.hpp"

namespace shoal::daemon {

/// The file choices of `torrent-add` and `torrent-set` for a torrent of `files` files; an empty list is all
/// of them. Throws Error (kUsage) for a file that the torrent does not have.
TorrentChange file_change(std::uint32_t files, const nlohmann::json& arguments);

/// The labels of `torrent-add` and `torrent-set`, nothing where there are none. Throws Error (kUsage) for one
/// that is empty or holds a comma, which clients put between them.
std::optional<std::vector<std::string>> labels_argument(const nlohmann::json& arguments);

/// The `bandwidthPriority` of `torrent-add` and `torrent-set`, nothing where there is none. Throws Error
/// (kUsage).
std::optional<TorrentPriority> priority_argument(const nlohmann::json& arguments);

/// Everything that `torrent-set` may change. Throws Error (kUsage) for values that make no sense.
TorrentChange torrent_change(const Engine& engine, TorrentNumber torrent, const nlohmann::json& arguments);

}  // namespace shoal::daemon
