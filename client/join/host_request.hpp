#pragma once

#include <string>
#include <vector>

#include <nlohmann/json.hpp>

namespace shoal::client::join {

/// What the origin asks of a host. It is one line of JSON on the standard input of `shoal fleet-agent`, which
/// answers with the messages of a push: Hello, Warning, and Done or Failed.
struct HostRequest {
    bool leave = false;
    std::string fleet_file;  ///< its text
    std::vector<std::string> channels;
    std::string directory;  ///< for content and state; empty: as before, or the default
    std::string zone;       ///< empty: as before
    bool force = false;     ///< replace the file of another fleet
    bool delete_content = false;
};

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(HostRequest, leave, fleet_file, channels, directory, zone,
                                                force, delete_content)

}  // namespace shoal::client::join
