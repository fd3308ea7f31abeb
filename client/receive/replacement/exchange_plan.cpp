#include "client/receive/replacement/exchange_plan.hpp"

#include <unistd.h>

#include <set>
#include <unordered_map>
#include <vector>

namespace shoal::client {

ExchangePlan plan_exchange(const TreeListing& listing, const TreeSurvey& survey,
                           const std::function<bool(const ListedEntry&)>& may_stay) {
    if (survey.merged.empty() && !may_stay(listing.at("")))
        return {.merged = {}, .outgoing = {}, .incoming = {""}};
    // For each directory, its entries that differ or contain a difference.
    std::unordered_map<std::string_view, std::set<std::string_view>> changed;
    const auto mark = [&](std::string_view path) {
        while (!path.empty() && changed[parent_of(path)].insert(path).second) path = parent_of(path);
    };
    for (const auto& [path, entry] : listing)
        if (!may_stay(entry)) mark(path);
    for (const auto* extra : {&survey.moved, &survey.deleted})
        for (const std::string& path : *extra) mark(path);

    // Only its owner is certain to be allowed a rename in a directory.
    const auto may_enter = [&](const ListedEntry& entry) {
        return may_stay(entry) && survey.present[entry.number]->owner == ::geteuid();
    };
    ExchangePlan plan{survey.merged, {}, {}};
    for (std::vector<std::string_view> pending{""}; !pending.empty();) {
        const std::string_view path = pending.back();
        pending.pop_back();
        const std::set<std::string_view>& below = changed[path];
        const auto entry = listing.find(path);
        const bool listed = entry != listing.end();
        if (plan.merged.contains(path) || (listed && below.size() == 1 && may_enter(entry->second))) {
            plan.merged.emplace(path);
            pending.insert(pending.end(), below.begin(), below.end());
        } else {
            (listed ? plan.incoming : plan.outgoing).emplace(path);
        }
    }
    return plan;
}

}  // namespace shoal::client
