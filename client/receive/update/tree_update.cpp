#include "client/receive/update/tree_update.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/private_directory.hpp"
#include "client/receive/update/access.hpp"
#include "client/receive/update/directories.hpp"
#include "client/receive/update/stand_in.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/lost_writes.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;
using StepKind = UpdateStep::Kind;

// The entries of the scratch directory. The two trees get their real names once they are complete.
constexpr const char* kJournalName = "journal";
constexpr const char* kNextOldName = "old.next";
constexpr const char* kNextStandInsName = "stand-ins.next";

void copy_attributes_recursively(const fs::path& original, const fs::path& copy) {
    if (fs::is_directory(fs::symlink_status(copy)))
        for (const std::string& name : names_in(copy))
            copy_attributes_recursively(original / name, copy / name);
    copy_attributes(original, copy);
}

void sync_directories_below(const fs::path& directory) {
    for (const fs::directory_entry& entry : fs::directory_iterator(directory))
        if (!entry.is_symlink() && entry.is_directory()) sync_directories_below(entry);
    require_stored_renames(directory);
}

}  // namespace

TreeUpdate::TreeUpdate(UpdatePaths paths, Step step) : paths_(std::move(paths)), step_(std::move(step)) {}

TreeUpdate::TreeUpdate(UpdatePaths paths, const UpdatePlan& plan, Step step)
    : TreeUpdate(std::move(paths), std::move(step)) {
    plan_ = &plan;
    steps_ = order_steps(plan, paths_.staged, paths_.live);
    if (plan.merged.empty()) return;
    make_private_directory(paths_.scratch);
    copy_directories(paths_.live, plan.merged, paths_.scratch / kNextOldName);
    for (const UpdateStep& one : steps_) {
        if (one.kind != StepKind::kCopy) continue;
        step_();
        copy_attributes_recursively(paths_.live / one.path, paths_.staged / one.path);
    }
}

void TreeUpdate::run(bool sync) {
    using enum Renames::Kind;
    sync_ = sync;
    const fs::path stand_ins = paths_.scratch / kNextStandInsName;
    try {
        create_stand_ins(paths_.staged, paths_.live, *plan_, stand_ins, step_);
        if (!plan_->merged.empty()) {
            if (sync) sync_directories_below(paths_.scratch);
            write_file_atomically(paths_.scratch / kJournalName, encode_steps(steps_), Overwrite::kYes);
            require("", renames_.run(kToPrivateName, paths_.scratch / kNextOldName, paths_.old));
        }
        if (!plan_->atomic.empty()) require("", renames_.run(kToPrivateName, stand_ins, paths_.stand_ins));
        for (const std::string& path : plan_->atomic) create_private_parents(paths_.aside, path);
        if (paths_.transit != paths_.staged)
            require("", renames_.run(kToPrivateName, paths_.staged, paths_.transit));
        if (sync && !plan_->merged.empty())
            for (const fs::path* moved : {&paths_.old, &paths_.stand_ins, &paths_.scratch})
                sync_folder(moved->parent_path());
        run_steps();
    } catch (const Error&) {
        if (!renames_.undo()) throw;
        // A stand-in that had the directory's name may have received a file.
        if (is_there(paths_.scratch / kJournalName))
            renames_.run(kToPrivateName, stand_ins, paths_.stand_ins);
        clean_up();
        delete_all(paths_.scratch);
        throw;
    }
    clean_up();
}

bool TreeUpdate::resume(UpdatePaths paths, Step step) {
    constexpr std::size_t kMaxJournalBytes = std::size_t{1} << 30;
    const fs::path journal = paths.scratch / kJournalName;
    if (!is_there(journal)) return false;
    TreeUpdate update(std::move(paths), std::move(step));
    update.steps_ = decode_steps(read_file(journal, kMaxJournalBytes));
    if (update.steps_.empty()) return false;
    if (!update.has_begun()) {
        delete_all(update.paths_.stand_ins);
        for (const fs::path* tree : {&update.paths_.old, &update.paths_.aside})
            remove_stand_ins(*tree, {}, update.step_);  // these have only empty directories
        return false;
    }
    update.run_steps();
    update.clean_up();
    return true;
}

bool TreeUpdate::has_begun() const {
    return std::ranges::any_of(steps_, [this](const UpdateStep& step) {
        if (step.kind == StepKind::kPutBack) return false;
        if (step.kind == StepKind::kTakeOut)
            return is_there(path_below(paths_.aside, step.path)) ||
                   inode_of(text_below(paths_.stand_ins, step.path)) == step.inode;
        return is_there(paths_.old / step.path) ||
               (step.kind == StepKind::kIncoming &&
                inode_of(text_below(paths_.live, step.path)) == step.inode);
    });
}

void TreeUpdate::run_steps() {
    const fs::path* root = &paths_.live;
    for (const UpdateStep& step : steps_) {
        switch (step.kind) {
            case StepKind::kTakeOut:
                if (take_out(step)) root = &paths_.aside;
                break;
            case StepKind::kOutgoing:
                move_to_old(step, *root);
                break;
            case StepKind::kIncoming:
                bring_in(step, *root);
                break;
            case StepKind::kPutBack:
                if (std::exchange(root, &paths_.live) == &paths_.live) break;
                if (sync_) sync_directories(paths_.aside, step.path);
                require(step.path, renames_.replace(path_below(paths_.aside, step.path),
                                                    path_below(paths_.live, step.path),
                                                    path_below(paths_.stand_ins, step.path)));
                break;
            case StepKind::kCopy:
                move_to_old(step, paths_.transit);
                break;
        }
    }
    if (sync_ && plan_->keeps_old) sync_directories(paths_.old, "");
}

bool TreeUpdate::take_out(const UpdateStep& step) {
    const fs::path stand_in = path_below(paths_.stand_ins, step.path);
    const fs::path live = path_below(paths_.live, step.path);
    const fs::path aside = path_below(paths_.aside, step.path);
    if (plan_ == nullptr) {
        if (inode_of(stand_in) == step.inode)
            require(step.path, renames_.run(Renames::Kind::kToPrivateName, stand_in, aside));
        return is_there(aside) && inode_of(live) != step.inode;
    }
    const std::size_t before = renames_.count();
    const int reason = renames_.replace(stand_in, live, aside, Renames::Kind::kSameInode);
    // overlayfs cannot rename a directory of a lower layer, and only root can move any user's directory.
    if (renames_.count() == before && (reason == EXDEV || reason == EACCES || reason == EPERM)) return false;
    require(step.path, reason);
    if (sync_) require_stored_renames(live.parent_path());
    return true;
}

void TreeUpdate::bring_in(const UpdateStep& step, const fs::path& root) {
    const fs::path incoming = path_below(paths_.transit, step.path);
    const fs::path target = path_below(root, step.path);
    if (plan_ == nullptr && inode_of(incoming) != step.inode) return move_to_old(step, paths_.transit);
    // Without rename flags a file has both names for a moment; see rename_to_free_name().
    if (plan_ == nullptr && inode_of(target) == step.inode) return;
    require(step.path, renames_.replace(incoming, target, path_below(paths_.old, step.path)));
}

void TreeUpdate::move_to_old(const UpdateStep& step, const fs::path& root) {
    const fs::path old = paths_.old / step.path;
    if (plan_ == nullptr && is_there(old)) return;
    const int reason = renames_.run(Renames::Kind::kToPrivateName, root / step.path, old);
    if (reason != ENOENT) require(step.path, reason);
}

void TreeUpdate::require(const std::string& path, int reason) const {
    if (reason != 0) throw file_error(path_below(paths_.live, path).string(), reason);
}

void TreeUpdate::sync_directories(const fs::path& root, const std::string& top) const {
    for (const std::string& path : plan_->merged)
        if (top.empty() || path == top || path.starts_with(top + '/'))
            require_stored_renames(path_below(root, path));
}

void TreeUpdate::clean_up() const {
    for (const fs::path* tree : {&paths_.stand_ins, &paths_.aside})
        remove_stand_ins(*tree, {paths_.live, paths_.transit, paths_.staged}, step_);
}

}  // namespace shoal::client
