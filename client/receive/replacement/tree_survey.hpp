#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "client/receive/replacement/file_set.hpp"
#include "client/receive/replacement/place.hpp"
#include "client/receive/replacement/replacement_rules.hpp"
#include "client/receive/replacement/tree_listing.hpp"
#include "client/receive/replacement/tree_scan.hpp"
#include "client/receive/update/update_plan.hpp"

namespace shoal::client {

/// For each entry of a listing, by its number: the status of an entry on disk with that path and type.
using PresentEntries = std::vector<std::optional<EntryStatus>>;

/// What is to happen to each entry of an existing tree when a new version arrives.
struct TreeSurvey {
    using Paths = UpdatePlan::Paths;
    Paths kept;    ///< entries that are not touched, nor is anything below them
    Paths merged;  ///< the directories above those; they stay too, and receive the new entries
    PresentEntries present;
    /// Files of a Hugging Face cache that are links to its shared blobs. `present` describes those blobs.
    std::vector<std::string> shared_blobs;

    std::vector<std::string> moved;    ///< extra entries that must survive
    std::vector<std::string> deleted;  ///< extra entries that need not
    /// Extra entries that programs create again: compiled Python modules, and records of pushes into
    /// subdirectories. They are disposable, but are no reason for an update.
    std::vector<std::string> caches;
    std::vector<std::string> immovable;  ///< extra directories that are kept because they are another user's
    std::vector<std::string> reusable;   ///< extra regular files that are not kept
    std::uint64_t reusable_bytes = 0;
    FileSet disposable;  ///< the directories and extra entries that may be deleted once they are replaced
};

/// Reads the tree at `place`, which need not exist, and changes nothing. It follows no symbolic link. Throws
/// Error (kFileSystem) if an entry that the selection leaves out cannot stay.
/// @param root    of that tree
/// @param record  what earlier pushes created
/// @param step    called for each entry
TreeSurvey survey_tree(const Place& place, ScannedEntry root, const TreeListing& listing,
                       const ReplacementRules& rules, const FileSet& record,
                       const std::function<void()>& step);

}  // namespace shoal::client
