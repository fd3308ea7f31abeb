#pragma once

#include <filesystem>
#include <string>

namespace shoal::client {

/// Where a push puts its content on a host.
struct Place {
    std::filesystem::path directory;  ///< holds the staging directory, the record, NAME.extra and NAME.old
    std::string name;
    bool fill = false;  ///< see ReplacementRules

    /// The root of the content.
    [[nodiscard]] std::filesystem::path root() const { return fill ? directory : directory / name; }
};

}  // namespace shoal::client
