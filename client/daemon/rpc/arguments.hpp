#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/daemon/api/engine.hpp"

/// Reading a request's arguments. What is absent is nothing; what has the wrong type or is out of range
/// throws Error (kUsage) that names the argument.
namespace shoal::daemon {

std::optional<std::string> text_argument(const nlohmann::json& arguments, std::string_view name);
/// Numbers 0 and 1 count too: transmission-remote and others send them.
std::optional<bool> flag_argument(const nlohmann::json& arguments, std::string_view name);
std::optional<int> number_argument(const nlohmann::json& arguments, std::string_view name, int min, int max);
std::optional<double> real_argument(const nlohmann::json& arguments, std::string_view name);
/// kB/s on the wire, bytes a second here; a negative rate is 0.
std::optional<std::uint64_t> rate_argument(const nlohmann::json& arguments, std::string_view name);
std::optional<std::vector<std::string>> texts_argument(const nlohmann::json& arguments,
                                                       std::string_view name);
std::optional<std::vector<std::int64_t>> numbers_argument(const nlohmann::json& arguments,
                                                          std::string_view name);

struct Selection {
    std::vector<TorrentNumber> torrents;
    bool recently_active = false;  ///< asked for as such
};

/// The torrents that `ids` means: absent is all; a number, a hash, or a list of both; "recently-active" those
/// with traffic in the last minute. Unknown ones are left out, as Transmission does. Throws Error (kUsage)
/// for anything else.
Selection select_torrents(const Engine& engine, const nlohmann::json& arguments);

}  // namespace shoal::daemon
