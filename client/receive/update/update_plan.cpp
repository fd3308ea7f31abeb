#include "client/receive/update/update_plan.hpp"

#include <unordered_map>
#include <utility>
#include <vector>

#include "client/receive/update/directories.hpp"

namespace shoal::client {

bool UpdatePlan::replaces(std::string_view path) const {
    return incoming.contains(std::string_view()) || is_at_or_below(path, incoming);
}

bool UpdatePlan::changes_ctime_of(std::string_view path) const {
    return incoming.contains(path) || atomic.contains(std::string_view()) || is_at_or_below(path, atomic);
}

UpdatePlan plan_update(UpdatePlan::Paths incoming, UpdatePlan::Paths outgoing,
                       const UpdatePlan::Paths& pinned) {
    UpdatePlan plan;
    if (incoming.contains("")) {
        plan.incoming = {""};
        return plan;
    }
    std::erase_if(incoming,
                  [&](const std::string& path) { return is_at_or_below(parent_of(path), incoming); });
    std::erase_if(outgoing, [&](const std::string& path) {
        return is_at_or_below(path, incoming) || is_at_or_below(parent_of(path), outgoing);
    });
    plan.incoming = std::move(incoming);
    plan.outgoing = std::move(outgoing);

    // For each directory, its entries that change or contain a change.
    std::unordered_map<std::string_view, std::set<std::string_view>> changed;
    for (const UpdatePlan::Paths* paths : {&plan.incoming, &plan.outgoing})
        for (std::string_view path : *paths)
            while (!path.empty() && changed[parent_of(path)].insert(path).second) path = parent_of(path);
    for (const auto& [directory, entries] : changed) plan.merged.emplace(directory);

    for (std::vector<std::string_view> pending{""}; !pending.empty();) {
        const auto directory = changed.find(pending.back());
        pending.pop_back();
        if (directory == changed.end()) continue;
        const auto& [path, entries] = *directory;
        if (entries.size() == 1 || pinned.contains(path))
            pending.insert(pending.end(), entries.begin(), entries.end());
        else
            plan.atomic.emplace(path);
    }
    return plan;
}

}  // namespace shoal::client
