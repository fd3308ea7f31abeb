#pragma once

#include <optional>
#include <string>
#include <vector>

#include "manifest/create.hpp"

namespace CLI {
class App;
}

namespace shoal::torrentgen {

/// The options that select what a manifest takes from a directory. `torrentgen create`, `shoal push`, `share`
/// and `publish` have the same ones.
struct TreeOptions {
    /// A pair of flags, --NAME and --no-NAME. The second overrides the first.
    struct Switch {
        bool on = false;
        bool off = false;
        [[nodiscard]] bool value_or(bool fallback) const { return !off && (on || fallback); }
    };

    Switch whole_tree;
    Switch hidden;
    Switch executable;
    std::optional<manifest::Symlinks> symlinks;
    std::vector<std::string> include;
    std::vector<std::string> exclude;
    std::vector<std::string> allow_open;
    std::string from_list;
    std::vector<std::string> chmod;
};

void add_tree_options(CLI::App& command, TreeOptions& options);

/// Sets the matching fields of `create`, and reads the file of --from-list. Throws Error (kFileSystem).
void apply_tree_options(const TreeOptions& options, manifest::CreateOptions& create);

}  // namespace shoal::torrentgen
