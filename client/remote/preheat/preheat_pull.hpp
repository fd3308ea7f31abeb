#pragma once

#include <functional>
#include <string>
#include <vector>

#include "client/remote/preheat/image.hpp"

namespace shoal::remote {

struct PreheatPull {
    std::string reference;               ///< an image or an hf:// URL
    std::string upstream;                ///< its name at the mirror
    std::vector<std::string> platforms;  ///< see image_blobs()
    std::string credentials;             ///< USER:PASSWORD for a registry, or a hub's token; may be empty
};

/// Reads an image or a model through the mirror of this host, and returns its blobs. Throws Error.
/// @param address  on which the mirror listens
BlobSizes pull_through(const std::string& address, const PreheatPull& pull,
                       const std::function<bool()>& stopped);

}  // namespace shoal::remote
