#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/push/launch/host_connection.hpp"
#include "client/push/protocol/protocol.hpp"
#include "client/send/seed.hpp"
#include "common/posix/background_task.hpp"

namespace shoal::client::push {

/// Samples the source for hosts that have an older version, in the background and one request at a time.
/// Hosts with the same version ask for the same pieces, and share the answer.
class SourceSamples {
  public:
    /// @param wake  is signalled when a sample is ready, and outlives this object
    explicit SourceSamples(const WakeEvent& wake) : wake_(wake) {}

    /// Call it with the draft, if there is one, and with the hashed source.
    void use(const Seed& seed);
    /// After use(): begins the sample that hosts with the previous version will request, while they log in.
    void prepare_for_update(const Seed& draft);
    /// Returns the encoded Sample, or null until it is ready.
    const SharedBytes& message(const NeedsSample& request);
    /// Call it whenever `wake` was signalled. Throws Error if the source cannot be downloaded.
    void step();

  private:
    struct Source {
        std::string manifest;
        std::filesystem::path root;
        std::shared_ptr<ReadAhead> download;  ///< null if the files are complete
    };

    static SharedBytes sample(const Source& source, const std::vector<std::uint32_t>& edges);

    const WakeEvent& wake_;
    std::shared_ptr<const Source> source_;
    std::map<std::vector<std::uint32_t>, SharedBytes> messages_;
    SharedBytes* awaited_ = nullptr;  ///< the entry for which `task_` runs
    std::optional<BackgroundTask<SharedBytes>> task_;
};

}  // namespace shoal::client::push
