#pragma once

#include <functional>
#include <string_view>

#include "common/http/message.hpp"
#include "tracker/channels/attention.hpp"

namespace shoal::tracker {

inline constexpr std::string_view kHostsPath = "/api/v1/hosts";

/// Returns "runs shoal 0.6.0, ..." for a request from a version that is too old, and otherwise nothing.
std::string upgrade_advice(const http::Request& request);

/// Answers GET with the table of hosts. The query "brief" leaves out their channels.
void answer_hosts(const std::vector<ListedMachine>& machines, std::string_view query, std::int64_t now,
                  http::Response& response);

/// Takes a report on one channel, as if it had come in a request of its own.
using TakeReport = std::function<void(const http::Request&, std::string_view channel, http::Response&)>;

/// Answers POST, whose body has a daemon's own report and those on its channels.
/// @param is_trusted  false: its own report counts only if one on a channel does
void take_host_reports(const http::Request& request, bool is_trusted, Channels& channels, std::int64_t now,
                       const TakeReport& take, http::Response& response);

}  // namespace shoal::tracker
