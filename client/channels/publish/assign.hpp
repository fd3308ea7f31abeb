#pragma once

#include <string>
#include <vector>

#include "client/channels/publish/channel_root.hpp"

namespace shoal::client {

/// Reads values of the form LABEL or LABEL=GLOB,GLOB. An empty one alone means no rule. Throws Error
/// (kUsage).
std::vector<channel::HostRule> parse_host_rules(const std::vector<std::string>& values);

/// Throws Error (kUsage) if a pattern of a rule matches no file of this manifest.
void require_matching_files(const std::vector<channel::HostRule>& rules, const std::string& manifest);

struct AssignedHosts {
    std::vector<std::string> following;  ///< the names of the hosts with one of the labels that follow it
    std::vector<std::string> missing;    ///< the others, which are silent or have a problem
};

/// Signs and registers a root with `options.hosts`, and waits briefly until the hosts follow the channel.
/// Throws Error, also outside a fleet.
AssignedHosts assign_channel(const RootOptions& options, const std::string& token, const Warn& warn);

}  // namespace shoal::client
