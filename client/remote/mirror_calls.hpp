#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "client/remote/rpc_client.hpp"

/// The RPC methods of a daemon's mirror. The functions throw as Rpc::call().
namespace shoal::remote {

struct MirrorUpstream {
    std::string name;
    std::string url;
};

struct MirrorBlob {
    std::string digest;  ///< "sha256:HEX" or "git-sha1:HEX"
    std::uint64_t size = 0;
    std::string source;  ///< "NAME/REPOSITORY[/PATH]"
    bool complete = false;
    int readers = 0;
    std::int64_t last_used = 0;  ///< seconds since 1970
};

struct MirrorState {
    std::string address;
    std::vector<MirrorUpstream> upstreams;
    std::uint64_t limit = 0;
    std::uint64_t size = 0;
    std::vector<MirrorBlob> blobs;  ///< the most recently used first
};

/// With selectors, `blobs` and `size` cover only the matches. A selector is a digest, at least four of its
/// first digits, a source, or the first components of a source.
MirrorState mirror_state(Rpc& daemon, const std::vector<std::string>& selectors = {});
nlohmann::json mirror_json(const MirrorState& state);
/// Returns the URL at which its own host reaches a mirror that listens on `address`.
std::string mirror_url(const std::string& address);

struct MirrorRemoval {
    std::vector<std::string> removed;    ///< digests
    std::vector<std::string> busy;       ///< the digests of blobs that were kept because they are being read
    std::vector<std::string> unmatched;  ///< selectors
};

/// Without selectors, it removes all blobs. Throws Error (kUsage) for an ambiguous one, and removes nothing.
MirrorRemoval remove_blobs(Rpc& daemon, const std::vector<std::string>& selectors);

}  // namespace shoal::remote
