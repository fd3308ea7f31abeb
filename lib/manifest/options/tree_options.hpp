#pragma once

#include <optional>
#include <string>
#include <vector>

#include "manifest/create.hpp"

namespace CLI {
class App;
}

namespace shoal::torrentgen {

/// The options that select what a manifest takes from a directory. `torrentgen create`, `shoal share` and
/// `shoal publish` have the same ones, and differ only in the default of `whole_tree`.
struct TreeOptions {
    /// A pair of flags, --NAME and --no-NAME. The second overrides the first.
    struct Switch {
        bool on = false;
        bool off = false;
        [[nodiscard]] bool value_or(bool fallback) const { return !off && (on || fallback); }
    };

    bool whole_tree_by_default = false;
    Switch whole_tree;
    Switch hidden;
    Switch executable;
    std::optional<manifest::Symlinks> symlinks;
    std::vector<std::string> include;
    std::vector<std::string> exclude;
    std::string from_list;
    std::vector<std::string> chmod;
};

void add_tree_options(CLI::App& command, TreeOptions& options, bool whole_tree_by_default = false);

/// Sets the matching fields of `create`, and reads the file of --from-list. Throws Error (kFileSystem).
void apply_tree_options(const TreeOptions& options, manifest::CreateOptions& create);

}  // namespace shoal::torrentgen
