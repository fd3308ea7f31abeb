#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "manifest/path_filter.hpp"

namespace shoal::client {

/// The part of a tree that the sender looked at. The default is all of it.
struct Selection {
    manifest::PathFilter filter{{}, {}, true};
    std::vector<std::string> only;  ///< normalised paths; empty: all
    bool links = true;
    bool whole_tree = true;  ///< with empty directories and special files

    [[nodiscard]] bool is_everything() const {
        return filter.include.empty() && filter.exclude.empty() && filter.hidden && only.empty() && links &&
               whole_tree;
    }
};

/// What happens to selected files that the new version does not have.
enum class ExtraFiles {
    kMove,  ///< those that a push of the same source created are deleted, and the others move to NAME.extra
    kDelete,
    kKeep,
};

struct ReplacementRules {
    Selection selection{};
    ExtraFiles extra = ExtraFiles::kMove;
    /// The user chose the modes, so they may open a directory that holds files of the host.
    bool chosen_modes = false;
    /// The destination is DIR itself, which stays and keeps its mode. Only its entries are replaced.
    bool fill = false;
    /// With `fill`: the entries are files that the user named one by one.
    bool named_files = false;
    bool checksum = false;  ///< what earlier pushes verified is read again
    std::string source{};   ///< a digest of its path at the origin
    /// Even ExtraFiles::kKeep deletes the files that the record has. A push never sets this.
    bool deletes_recorded = false;
};

/// What a replacement did, or would do, apart from writing the new version. A directory counts as moved or
/// deleted only if it was empty.
struct TreeChanges {
    std::uint64_t moved = 0;
    std::string moved_to;
    std::uint64_t deleted = 0;
    std::uint64_t attributes = 0;  ///< entries of unchanged content that got another mode or time
};

}  // namespace shoal::client
