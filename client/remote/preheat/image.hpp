#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "client/remote/preheat/registry_client.hpp"

/// References, indexes and manifests of container images (OCI Image Format Specification).
namespace shoal::remote {

struct ImageReference {
    std::string registry;
    std::string repository;
    std::string version;  ///< a tag or a digest
};

/// Parses REGISTRY/REPOSITORY[:TAG][@DIGEST]. Throws Error (kUsage).
ImageReference parse_image(const std::string& text);

/// Sizes by digest.
using BlobSizes = std::map<std::string, std::uint64_t>;

/// The configurations and layers of an image. Throws Error, also if an index lacks one of the platforms.
/// @param platforms  "OS/ARCHITECTURE[/VARIANT]" or "all"; none: this host's
BlobSizes image_blobs(RegistryClient& registry, const std::string& version,
                      std::vector<std::string> platforms);

}  // namespace shoal::remote
