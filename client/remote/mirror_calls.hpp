#pragma once

#include <string>
#include <vector>

#include "client/daemon/api/mirror_control.hpp"
#include "client/remote/rpc_client.hpp"

/// The RPC methods of a daemon's mirror. The functions throw as Rpc::call().
namespace shoal::remote {

using daemon::MirrorUpstream;
using MirrorBlob = daemon::BlobView;
using MirrorState = daemon::MirrorView;

/// With selectors, `blobs` and `size` cover only the matches. A selector is a digest, at least four of its
/// first digits, a source, or the first components of a source. The most recently used blob comes first.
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
