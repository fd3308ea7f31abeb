#pragma once

#include <functional>
#include <string_view>

#include "client/receive/replacement/tree_survey.hpp"

namespace shoal::client {

/// The renames that turn an existing tree into the new version.
struct ExchangePlan {
    TreeSurvey::Paths merged;    ///< directories that stay, and in which the renames take place
    TreeSurvey::Paths outgoing;  ///< extra entries of those
    TreeSurvey::Paths incoming;  ///< entries that come from the staging directory, with all below them

    [[nodiscard]] bool replaces(std::string_view path) const {
        return incoming.contains(std::string_view()) || is_at_or_below(path, incoming);
    }
};

/// Chooses the deepest entry that contains all changes. If the survey has merged directories, it does so for
/// each of their entries.
/// @param may_stay  whether the existing entry is right, apart from the entries below it
ExchangePlan plan_exchange(const TreeListing& listing, const TreeSurvey& survey,
                           const std::function<bool(const ListedEntry&)>& may_stay);

}  // namespace shoal::client
