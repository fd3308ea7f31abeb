#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/join/host_request.hpp"
#include "client/push/source/push_options.hpp"
#include "common/posix/stop_signal.hpp"

namespace shoal::client::join {

struct HostResult {
    std::string name;
    std::optional<push::Failed> failure{};
    HostAnswer answer{};
    std::vector<std::string> warnings{};
};

/// Logs in to all hosts as a push does, installs shoal unless they have this version in their PATH, and
/// has each carry out the request. A failed host does not stop the others. Throws Error.
/// @param options  only its hosts, its launcher and `parallel` count
std::vector<HostResult> run_on_hosts(push::PushOptions options, const HostRequest& request,
                                     const StopSignal& stop);

}  // namespace shoal::client::join
