#pragma once

#include <cstdint>
#include <string_view>

#include "manifest/manifest.hpp"

/// The ceiling of every route: content is carried if its manifest stays within these limits. docs/limits.md
/// gives them in terabytes and files.
namespace shoal::manifest {

struct CreateOptions;
struct CreatePlan;
struct Walk;

/// Each string and number is an item, and so are the start and the end of each list and dictionary. A parser
/// needs 8 bytes of memory for each.
inline constexpr int kMaxManifestItems = 30'000'000;

struct ManifestSize {
    std::uint64_t bytes = 0;
    std::uint64_t items = 0;
};

/// Predicts the size of a manifest without reading the content. The result is a little low, so that it
/// refuses nothing that fits. A walk has no padding yet, so a plan gives the closer result.
ManifestSize predict_size(const CreateOptions& options, const Walk& walk);
ManifestSize predict_size(const CreateOptions& options, const CreatePlan& plan);

/// Throws Error (kUsage), with advice, if `size` is above the ceiling.
/// @param name  of the content
void check_ceiling(std::string_view name, const ManifestSize& size);

}  // namespace shoal::manifest
