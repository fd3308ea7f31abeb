#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace shoal::daemon {

struct MirrorUpstream {
    std::string name;
    std::string url;  ///< without a trailing slash
};

struct BlobView {
    std::string digest;
    std::uint64_t size = 0;
    std::string source;  ///< UPSTREAM/REPOSITORY[/PATH] of the first request
    bool complete = false;
    long readers = 0;
    std::int64_t last_used = 0;  ///< seconds since 1970
};

struct MirrorView {
    std::string address;
    std::vector<MirrorUpstream> upstreams;
    std::uint64_t limit = 0;
    std::uint64_t size = 0;
    std::vector<BlobView> blobs;
    /// When containerd last received a manifest, in milliseconds since 1970; 0: not since the start.
    std::int64_t last_containerd_pull = 0;
};

enum class BlobRemoval { kRemoved, kBusy, kUnknown };

struct PreheatRequest {
    std::string reference;  ///< an image or an hf:// URL
    std::string upstream;
    std::vector<std::string> platforms;
    std::string credentials;  ///< USER:PASSWORD for a registry, or a hub's token; may be empty
};

struct PreheatProgress {
    bool done = false;
    std::string error{};
    std::map<std::string, std::uint64_t> blobs{};  ///< sizes by digest, after a success
};

/// What the RPC can do with the mirror. It is used on the daemon's main thread.
class MirrorControl {
  public:
    virtual ~MirrorControl() = default;
    [[nodiscard]] virtual MirrorView view() = 0;
    virtual BlobRemoval remove(const std::string& digest) = 0;
    /// Starts a pull, unless one with this ID is known. The ID is forgotten when its end has been returned.
    /// Throws Error.
    virtual PreheatProgress preheat(const std::string& id, const PreheatRequest& request) = 0;
};

}  // namespace shoal::daemon
