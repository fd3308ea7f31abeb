#include "client/channels/follow/unfollowed_releases.hpp"

#include <unistd.h>

#include <algorithm>
#include <set>

#include "client/channels/follow/release_folders.hpp"
#include "client/channels/follow/release_marker.hpp"
#include "client/channels/follow/release_readers.hpp"
#include "client/content/existing_content.hpp"

namespace shoal::daemon {

namespace {

void delete_release(const ReleaseFolders& folders, const LocalRelease& release, bool is_current) {
    if (is_current) folders.delete_tree(folders.link());
    if (const std::filesystem::path hidden = folders.hide(release.folder); !hidden.empty())
        delete_all(hidden);
    remove_marker(folders.path(""), release.folder);
}

/// Returns whether a release remains.
bool clean_directory(const FollowRecord& record, const channel::Root& root, ReleaseDeletion deletion,
                     std::vector<UnfollowedRelease>& found) {
    const ReleaseFolders folders(record.folder, record.placement);
    ReleaseReaders readers(record.folder);
    bool remains = false;
    for (const std::string& folder : numbered_folders(record.folder)) {
        const auto release = read_marker(record.folder, root, folder);
        if (!release) continue;
        const bool is_current = folders.is_current(release->target());
        UnfollowedRelease one{root.name, folders.path(folder)};
        if (readers.is_in_use(release->target(), 0) ||
            readers.is_in_use(is_current ? "current" : ReleaseFolders::tree_name(folder), 0))
            one.kept = "a program uses it";
        else if (folders.contains_mount(folder) ||
                 folders.contains_mount(is_current ? "current" : ReleaseFolders::tree_name(folder)))
            one.kept = "a file system is mounted in it";
        else if (deletion != ReleaseDeletion::kAll && (is_current || ReleaseReaders::are_mounts_hidden()))
            one.kept = "it may be in use; 'shoal unfollow " + root.name + " --delete-content' deletes it";
        if (one.kept.empty() && deletion != ReleaseDeletion::kNone)
            delete_release(folders, *release, is_current);
        else
            remains = true;
        found.push_back(std::move(one));
    }
    return remains;
}

}  // namespace

std::vector<UnfollowedRelease> clean_unfollowed(const FollowStore& store, std::string_view name,
                                                ReleaseDeletion deletion) {
    std::set<std::string> followed;
    for (const FollowRecord& record : store.load()) followed.insert(record.folder);
    std::vector<UnfollowedRelease> found;
    for (const FollowRecord& record : store.load(FollowStore::kUnfollowed)) {
        const channel::Root root = channel::read_signed_root(record.root, "the channel's file").root;
        if ((!name.empty() && name != root.name) || followed.contains(record.folder) ||
            !client::is_there(record.folder))
            continue;
        if (clean_directory(record, root, deletion, found) || deletion == ReleaseDeletion::kNone) continue;
        const ReleaseFolders folders(record.folder, record.placement);
        for (const std::filesystem::path& hidden : folders.hidden()) delete_all(hidden);
        folders.remove_stale_markers();
        ::rmdir(record.folder.c_str());  // unless it has other files
        store.forget_unfollowed(record);
    }
    return found;
}

}  // namespace shoal::daemon
