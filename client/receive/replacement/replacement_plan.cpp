#include "client/receive/replacement/replacement_plan.hpp"

#include <string>
#include <utility>

namespace shoal::client {
namespace {

/// Returns "a/b.py" for "a/__pycache__/b.cpython-312.pyc".
std::string module_of(std::string_view compiled) {
    const std::string_view name = compiled.substr(compiled.rfind('/') + 1);
    return child_of(std::string(parent_of(parent_of(compiled))),
                    std::string(name.substr(0, name.find('.'))) + ".py");
}

}  // namespace

UpdatePlan plan_replacement(const TreeListing& listing, const TreeSurvey& survey,
                            const std::vector<bool>& staying) {
    UpdatePlan::Paths incoming;
    for (const auto& [path, entry] : listing) {
        if (staying[entry.number]) continue;
        if (path.empty()) return plan_update({""}, {});
        if (!is_at_or_below(parent_of(path), incoming)) incoming.insert(path);
    }
    UpdatePlan::Paths outgoing;
    for (const auto* extra : {&survey.moved, &survey.deleted}) {
        for (std::string_view path : *extra) {
            while (!listing.contains(parent_of(path)) && !survey.merged.contains(parent_of(path)))
                path = parent_of(path);
            outgoing.emplace(path);
        }
    }
    // Python would use a stale one if the new module had the size and the time of the old one.
    for (const std::string& path : survey.caches)
        if (path.ends_with(".pyc") &&
            (incoming.contains(module_of(path)) || outgoing.contains(module_of(path))))
            outgoing.insert(path);
    return plan_update(std::move(incoming), std::move(outgoing), survey.merged);
}

FileSet find_disposable(const TreeListing& listing, const TreeSurvey& survey, const PresentEntries& staged,
                        const UpdatePlan& plan, bool keep_old) {
    FileSet disposable = keep_old ? FileSet() : survey.disposable;
    for (const auto& [path, entry] : listing) {
        if (!staged[entry.number]) continue;
        disposable.add(path, *staged[entry.number]);
        const auto& old = survey.present[entry.number];
        if (old && !keep_old && plan.replaces(path)) disposable.add(path, *old);
        if (!old || !plan.keeps_old || plan.replaces(path) || entry.type == S_IFDIR) continue;
        // The copy for NAME.old gets the time of its original.
        EntryStatus copy = *staged[entry.number];
        copy.stamp.modified_ns = old->stamp.modified_ns;
        disposable.add(path, copy);
    }
    return disposable;
}

}  // namespace shoal::client
