#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "client/remote/daemons.hpp"
#include "client/remote/mirror_calls.hpp"
#include "client/remote/preheat/image.hpp"

namespace shoal::remote {

struct PreheatOptions {
    std::vector<std::string> platforms;  ///< see image_blobs()
    std::filesystem::path auth_file;     ///< see registry_login()
    std::string hub;                     ///< the upstream for hf://; empty: the one of HF_ENDPOINT

    bool operator==(const PreheatOptions&) const = default;
};

struct Preheated {
    std::size_t blobs = 0;
    std::uint64_t size = 0;
};

/// Fills the cache of this host's mirror by pulling through it, with the user's credentials.
class Preheater {
  public:
    /// Asks the daemon for its mirror. Throws Error, with kUsage unless it is one daemon on this host.
    Preheater(const RpcTargets& targets, PreheatOptions options, std::function<bool()> stopped);

    /// Takes an image or an hf:// URL. Throws Error, also if the mirror has not kept every blob.
    Preheated preheat(const std::string& reference);

  private:
    /// @param name  its name or HOST[:PORT]
    [[nodiscard]] const MirrorUpstream& upstream(const std::string& name) const;
    [[nodiscard]] const MirrorUpstream& hub() const;
    [[nodiscard]] std::string upstream_names() const;
    [[nodiscard]] BlobSizes pull_image(const std::string& reference) const;
    [[nodiscard]] BlobSizes pull_model(const std::string& reference) const;

    RpcClient daemon_;
    PreheatOptions options_;
    std::function<bool()> stopped_;
    std::vector<MirrorUpstream> upstreams_;
    std::string mirror_;  ///< http://ADDRESS:PORT
};

}  // namespace shoal::remote
