#include "client/receive/update/repair.hpp"

#include <utility>

#include "client/content/hard_links.hpp"
#include "client/receive/update/access.hpp"
#include "client/receive/update/directories.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/posix/rename.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

/// Returns 0 if there is no such entry.
mode_t type_at(const fs::path& root, const std::string& path) {
    const auto status = link_status(text_below(root, path));
    return status ? status->st_mode & S_IFMT : 0;
}

/// Adds the superseded files at or below `path` to `outgoing`, and the directories that hold nothing else.
/// @return whether that includes `path`
bool add_superseded(const fs::path& live, const std::string& path, const UpdatePlan::Paths& superseded,
                    UpdatePlan::Paths& outgoing) {
    bool all = superseded.contains(path);
    if (type_at(live, path) == S_IFDIR) {
        const std::string prefix = child_of(path, "");
        const auto below = superseded.lower_bound(prefix);
        if (below == superseded.end() || !below->starts_with(prefix)) return false;
        const std::vector<std::string> names = names_in(path_below(live, path));
        all = !names.empty();  // it may be unreadable
        for (const std::string& name : names)
            all = add_superseded(live, child_of(path, name), superseded, outgoing) && all;
    }
    if (all) outgoing.insert(path);
    return all;
}

void add_ancestors(std::string_view path, UpdatePlan::Paths& directories) {
    while (!path.empty() && directories.emplace(parent_of(path)).second) path = parent_of(path);
}

void log_moved_aside(const fs::path& from, const fs::path& to) {
    log::warning("moved aside, because it is not the torrent's",
                 {{"path", from.string()}, {"to", to.string()}});
}

void move_obstacles(const RepairPlan& plan, const fs::path& live, const fs::path& name,
                    const fs::path& scratch) {
    // A link leaves no moment in which the file is missing.
    const auto link = [&](const std::string& path, const fs::path& to) {
        return plan.kept.contains(path) && add_hard_link(path_below(live, path), to) == 0;
    };
    UpdatePlan::Paths obstacles = plan.obstacles;
    obstacles.insert(plan.kept.begin(), plan.kept.end());
    if (obstacles.empty()) return;
    delete_all(scratch);
    if (obstacles.contains(""))
        return log_moved_aside(live, move_to_extra(link("", scratch) ? scratch : live, name));
    UpdatePlan::Paths directories;
    for (const std::string& path : obstacles) add_ancestors(path, directories);
    for (const std::string& path : directories)
        create_directory_for(path_below(live, path), path_below(scratch, path));
    // What moves must not become readable for more users.
    for (auto path = directories.rbegin(); path != directories.rend(); ++path)
        copy_attributes(path_below(live, *path), path_below(scratch, *path));
    const fs::path extra = move_to_extra(scratch, name);
    for (const std::string& path : obstacles) {
        const fs::path from = live / path;
        const fs::path to = extra / path;
        const WritableDirectory source(from.parent_path());
        const WritableDirectory target(to.parent_path());
        const WritableDirectory entry(from);
        if (const int reason = link(path, to) ? 0 : move_to_free_name(from, to))
            throw file_error(from.string(), reason);
        log_moved_aside(from, to);
    }
    for (const std::string& path : directories) require_stored_renames(path_below(extra, path));
}

}  // namespace

RepairPlan plan_repair(const fs::path& staged, const fs::path& live, const UnchangedFiles& unchanged,
                       const UpdatePlan::Paths& superseded) {
    UpdatePlan exact = plan_exact_update(staged, live, unchanged);
    RepairPlan plan;
    for (const std::string& path : exact.incoming) {
        const mode_t type = type_at(live, path);
        if (type == 0) continue;
        UpdatePlan::Paths below;
        const bool is_listed = (type != S_IFDIR && type == type_at(staged, path)) ||
                               add_superseded(live, path, superseded, below);
        (is_listed ? plan.replaced : plan.obstacles).insert(path);
    }
    UpdatePlan::Paths outgoing;
    UpdatePlan::Paths pinned;
    for (const std::string& path : exact.outgoing)
        if (!add_superseded(live, path, superseded, outgoing)) add_ancestors(path, pinned);
    // A directory that loses only some of its files keeps unlisted ones too.
    for (const std::string& path : outgoing)
        if (!exact.outgoing.contains(path) && !outgoing.contains(parent_of(path)))
            add_ancestors(path, pinned);
    plan.update = plan_update(std::move(exact.incoming), std::move(outgoing), pinned);
    return plan;
}

RepairPlan plan_exact_repair(const fs::path& staged, const fs::path& live, const UnchangedFiles& unchanged) {
    UpdatePlan exact = plan_exact_update(staged, live, unchanged);
    RepairPlan plan;
    plan.obstacles = std::move(exact.outgoing);
    for (const std::string& path : exact.incoming)
        if (!path.empty() && type_at(live, path) == S_IFDIR) plan.obstacles.insert(path);
    plan.update = plan_update(std::move(exact.incoming), {});
    return plan;
}

void RepairPlan::keep_replaced(const fs::path& live, const UpdatePlan::Paths& superseded) {
    for (const std::string& path : replaced)
        if (!superseded.contains(path) && type_at(live, path) == S_IFREG) kept.insert(path);
}

RepairPlan plan_file_repair(const fs::path& staged, const fs::path& live, const UnchangedFiles& unchanged,
                            const std::vector<std::string>& files) {
    UpdatePlan::Paths paths(files.begin(), files.end());
    for (const std::string& file : files) add_ancestors(file, paths);
    RepairPlan plan;
    for (const std::string& path : paths) {
        if (plan.obstacles.contains("") || is_at_or_below(path, plan.obstacles)) continue;
        const mode_t type = type_at(live, path);
        if (type == 0) continue;
        if (type != type_at(staged, path))
            plan.obstacles.insert(path);
        else if (type != S_IFDIR && !can_stay(staged, live, path, unchanged))
            plan.replaced.insert(path);
    }
    return plan;
}

void begin_repair(const RepairPlan& plan, const fs::path& live, const fs::path& name,
                  const fs::path& scratch) {
    move_obstacles(plan, live, name, scratch);
    for (const std::string& path : plan.replaced)
        log::warning("replacing a file that differs from the torrent's",
                     {{"path", path_below(live, path).string()}});
    for (const std::string& path : plan.update.outgoing)
        log::warning("deleting what only the replaced torrent lists", {{"path", (live / path).string()}});
}

fs::path move_to_extra(const fs::path& entry, const fs::path& live) {
    const WritableDirectory writable(entry);
    fs::path extra = move_to_numbered_name(entry, live.string() + ".extra");
    require_stored_renames(extra.parent_path());
    return extra;
}

}  // namespace shoal::client
