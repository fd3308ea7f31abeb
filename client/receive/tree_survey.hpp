#pragma once

#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "client/receive/file_set.hpp"
#include "client/receive/replacement_rules.hpp"
#include "client/receive/tree_listing.hpp"

namespace shoal::client {

/// What is to happen to each entry of an existing tree when a new version arrives.
struct TreeSurvey {
    using Paths = std::set<std::string, std::less<>>;
    Paths kept;      ///< entries that are not touched, nor is anything below them
    Paths merged;    ///< the directories above those; they stay too, and receive the new entries
    Paths outgoing;  ///< the other entries of merged directories

    std::vector<std::string> moved;     ///< extra entries that must survive
    std::vector<std::string> deleted;   ///< extra entries that need not
    std::vector<std::string> reusable;  ///< regular files that are not kept
    FileSet disposable;                 ///< all that may be deleted once it is replaced
    FileSet pushed;                     ///< the part of the record that may still be true
    bool all_pushed = true;             ///< the record has every entry that the new version replaces
};

/// Reads the tree at `root`, which need not exist, and changes nothing. It follows no symbolic link. Throws
/// Error (kFileSystem) if an entry that the selection leaves out cannot stay.
/// @param record  what earlier pushes created
/// @param step    called for each entry
TreeSurvey survey_tree(const std::filesystem::path& root, const TreeListing& listing,
                       const ReplacementRules& rules, const FileSet& record,
                       const std::function<void()>& step);

}  // namespace shoal::client
