#include "client/receive/update/move_aside.hpp"

#include "client/receive/update/access.hpp"
#include "client/receive/update/directories.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/posix/rename.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

fs::path move_to_extra(const fs::path& entry, const fs::path& name) {
    const WritableDirectory writable(entry);
    fs::path extra = move_to_numbered_name(entry, name.string() + ".extra");
    require_stored_renames(extra.parent_path());
    return extra;
}

void move_aside(const fs::path& root, const std::vector<std::string>& paths, const fs::path& name,
                const fs::path& scratch) {
    if (paths.empty()) return;
    delete_all(scratch);
    const UpdatePlan plan = plan_update({}, {paths.begin(), paths.end()});
    copy_directories(root, plan.merged, scratch);
    const fs::path extra = move_to_extra(scratch, name);
    for (const std::string& path : plan.outgoing) {
        const fs::path from = root / path;
        const fs::path to = extra / path;
        const WritableDirectory source(from.parent_path());
        const WritableDirectory target(to.parent_path());
        const WritableDirectory entry(from);
        if (const int reason = move_to_free_name(from, to)) throw file_error(from.string(), reason);
        log_moved_aside(from, to);
    }
    for (const std::string& path : plan.merged) require_stored_renames(path_below(extra, path));
}

void log_moved_aside(const fs::path& from, const fs::path& to) {
    log::warning("moved aside, because it is not the torrent's",
                 {{"path", from.string()}, {"to", to.string()}});
}

}  // namespace shoal::client
