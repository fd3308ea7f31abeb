#include "client/channels/follow/host_summary.hpp"

#include "client/content/free_space.hpp"
#include "common/base/version.hpp"

namespace shoal::daemon {

nlohmann::json host_summary(const Engine& engine, const std::string& id, const std::string& name) {
    const SessionStats stats = engine.stats();
    nlohmann::json summary{{"host", id},
                           {"name", name},
                           {"zone", stats.zone.zone},
                           {"version", version()},
                           {"problem", stats.problem}};
    if (const auto space = client::FreeSpace::of(engine.session().download_folder))
        summary["free_bytes"] = space->bytes();
    return summary;
}

}  // namespace shoal::daemon
