#pragma once

#include <vector>

#include "client/receive/replacement/tree_survey.hpp"

namespace shoal::client {

/// Returns the renames that turn the surveyed tree into the listed one. This function does no I/O.
/// @param staying  for each listed entry, by its number, whether the existing one stays
UpdatePlan plan_replacement(const TreeListing& listing, const TreeSurvey& survey,
                            const std::vector<bool>& staying);

/// Returns the entries that may be deleted after that update, or after its failure: all that is `staged`,
/// and unless `keep_old`, what it replaces.
FileSet find_disposable(const TreeListing& listing, const TreeSurvey& survey, const PresentEntries& staged,
                        const UpdatePlan& plan, bool keep_old);

}  // namespace shoal::client
