#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "client/remote/daemons.hpp"
#include "client/remote/mirror_calls.hpp"
#include "client/remote/preheat/preheat_pull.hpp"

namespace shoal::remote {

struct PreheatOptions {
    std::vector<std::string> platforms;  ///< see image_blobs()
    std::filesystem::path auth_file;     ///< see registry_login()
    std::string hub;                     ///< the upstream for hf://; empty: the one of HF_ENDPOINT
    bool send_credentials = false;       ///< also to the daemons of other hosts

    bool operator==(const PreheatOptions&) const = default;
};

struct Preheated {
    std::string reference;
    std::size_t blobs = 0;
    std::uint64_t size = 0;
};

/// Fills the cache of one daemon's mirror with images and hf:// URLs. The functions throw Error, also if the
/// mirror has not kept every blob.
class Preheater {
  public:
    /// Asks the daemon for its mirror.
    /// @param daemon  outlives this object
    Preheater(Rpc& daemon, PreheatOptions options, std::function<bool()> stopped);

    /// Pulls through the mirror, which must be on this host.
    Preheated pull_here(const std::string& reference);
    /// Lets the daemon begin to pull.
    /// @param job  a name that no other command uses
    void start(const std::string& job, const std::string& reference);
    /// Waits for the result of start().
    Preheated finish(const std::string& job, const std::string& reference);

  private:
    /// @param name  its name or HOST[:PORT]
    [[nodiscard]] MirrorUpstream upstream(const std::string& name) const;
    [[nodiscard]] MirrorUpstream hub() const;
    [[nodiscard]] std::string upstream_names() const;
    [[nodiscard]] PreheatPull plan(const std::string& reference, bool with_credentials) const;
    [[nodiscard]] nlohmann::json arguments(const std::string& job, const std::string& reference) const;
    Preheated require_kept(const std::string& reference, BlobSizes blobs);

    Rpc& daemon_;
    PreheatOptions options_;
    std::function<bool()> stopped_;
    MirrorState mirror_;
};

}  // namespace shoal::remote
