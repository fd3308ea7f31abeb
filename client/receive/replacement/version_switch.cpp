#include "client/receive/replacement/version_switch.hpp"

#include <algorithm>
#include <chrono>
#include <system_error>
#include <thread>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/receive/replacement/replacement_plan.hpp"
#include "client/receive/update/access.hpp"
#include "client/receive/update/move_aside.hpp"
#include "common/base/log.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

void no_step() {}

void log_recovery(const std::string& text) {
    log::warning(text, {});
}

Place place_of(const fs::path& root) {
    return {root.parent_path(), root.filename()};
}

/// Returns the present versions of these entries, and the directories above them.
FileSet versions_below(const fs::path& root, const UpdatePlan::Paths& paths) {
    FileSet versions;
    for (const UpdatePlan::Paths& some : {paths, plan_update({}, paths).merged})
        for (const std::string& path : some)
            if (const auto status = link_status(text_below(root, path));
                status && S_ISDIR(status->st_mode) != paths.contains(path))
                versions.add(path, *status);
    return versions;
}

bool has_same_link(const fs::path& one, const fs::path& other) {
    std::error_code gone;
    return fs::read_symlink(one, gone).native() == fs::read_symlink(other, gone).native();
}

}  // namespace

VersionSwitch::VersionSwitch(const fs::path& live, fs::path staged, const manifest::Manifest& files,
                             Rules rules, const IsUnchanged& is_unchanged,
                             const manifest::CreateProgressFunction& progress)
    : live_(live), staged_(std::move(staged)), rules_(std::move(rules)), work_(place_of(live)) {
    lock(progress);
    work_.recover(no_step, log_recovery);
    const TreeListing listing = list_tree(files);
    std::vector<bool> staying(listing.size(), true);
    const TreeSurvey fresh = survey_tree(place_of(staged_), ScannedEntry(staged_), listing,
                                         {.extra = ExtraFiles::kDelete}, {}, no_step);
    // These are files that are no longer selected.
    for (const std::string& path : plan_replacement(listing, fresh, staying).outgoing)
        delete_all(staged_ / path);

    // Moving everything differs from deleting it only in what is disposable.
    const ExtraFiles extra = rules_.extra == ExtraFiles::kMove ? ExtraFiles::kDelete : rules_.extra;
    TreeSurvey old =
        survey_tree(place_of(live), ScannedEntry(live), listing, {.extra = extra, .deletes_recorded = true},
                    versions_below(live, rules_.superseded), no_step);
    if (extra != rules_.extra)
        old.disposable.add_if(std::exchange(old.disposable, {}),
                              [&](std::string_view path) { return listing.contains(path); });
    for (const std::string& path : old.immovable)
        log::warning("left an extra directory of another user in place", {{"path", (live / path).string()}});
    for (const auto& [path, entry] : listing) {
        const auto& wanted = fresh.present[entry.number];
        const auto& found = old.present[entry.number];
        if (!wanted || !found)
            staying[entry.number] = !wanted;
        else if (entry.type == S_IFDIR)
            staying[entry.number] = old.merged.contains(path) || may_keep_directory(text_below(live, path));
        else if (entry.type == S_IFLNK)
            staying[entry.number] = has_same_link(live / path, staged_ / path);
        else
            staying[entry.number] = ((wanted->mode ^ found->mode) & S_IXUSR) == 0 &&
                                    wanted->stamp.size == found->stamp.size && is_unchanged(path, *found);
    }
    plan_ = plan_replacement(listing, old, staying);
    for (const std::string& path : plan_.incoming)
        if (is_there(path_below(live, path))) replaced_.insert(path);
    // Of a part, NAME.old gets only what is replaced.
    if (rules_.is_part && replaced_.empty()) rules_.keep_old = false;
    plan_.keeps_old = rules_.keep_old && !rules_.is_part;
    if (rules_.keeps_replaced)
        for (const auto& [path, entry] : listing)
            if (entry.type == S_IFREG && plan_.replaces(path) && !rules_.superseded.contains(path))
                old.present[entry.number].reset();
    disposable_ = find_disposable(listing, old, fresh.present, plan_, rules_.keep_old);
    for (const std::string& file : adopt_access(staged_, live, plan_.incoming))
        log::warning("cannot give a file its group, so its permissions are reduced",
                     {{"path", path_below(live, file).string()}});
}

void VersionSwitch::lock(const manifest::CreateProgressFunction& progress) {
    while (!work_.try_lock()) {
        if (!progress)
            throw Error(ExitCode::kFileSystem, live_.string(), "another shoal process is replacing it");
        if (!progress({})) throw Error(ExitCode::kInterrupted, live_.string(), "interrupted");
        std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
}

void VersionSwitch::run() {
    try {
        TreeUpdate(work_.begin_delivery(staged_, std::exchange(disposable_, {}), rules_.keep_old), plan_,
                   no_step)
            .run(true);
    } catch (const Error&) {
        // Otherwise the renames could not be undone, and the next run needs the journal.
        if (is_there(staged_)) work_.finish_deliveries(no_step, rules_.name);
        throw;
    }
}

void VersionSwitch::finish() const {
    work_.store_renames(plan_);
    for (const WorkDirectory::Moved& moved : work_.finish_deliveries(no_step, rules_.name)) {
        if (moved.is_old_version) continue;
        for (const UpdatePlan::Paths* paths : {&replaced_, &plan_.outgoing})
            for (const std::string& path : *paths)
                if (is_there(path_below(moved.to, path)))
                    log_moved_aside(path_below(live_, path), path_below(moved.to, path));
    }
}

void resume_switch(const fs::path& live, const StagingFolder* staging) {
    try {
        WorkDirectory work(place_of(live));
        if (work.exists() && work.try_lock()) work.recover(no_step, log_recovery, staging);
    } catch (const Error& error) {
        log::warning("cannot finish an interrupted update", {{"why", error.what()}});
    }
}

}  // namespace shoal::client
