#include "client/receive/replacement/tree_exchange.hpp"

#include <sys/xattr.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <vector>

#include "client/content/existing_content.hpp"
#include "client/receive/update/directories.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/rename.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

/// Renames that can be undone.
class Renames {
  public:
    enum class Kind { kToPrivateName, kToFreeName, kExchange };

    /// @return 0 or errno
    int run(Kind kind, const fs::path& from, const fs::path& to) {
        const int reason = attempt(kind, from, to);
        if (reason == 0) undo_.push_back({kind == Kind::kExchange ? kind : Kind::kToFreeName, to, from});
        return reason;
    }

    /// Stops at the first failure, so that no old entry reaches the staging directory, which is deleted
    /// unread.
    void undo() {
        while (!undo_.empty() && attempt(undo_.back().kind, undo_.back().from, undo_.back().to) == 0)
            undo_.pop_back();
    }

  private:
    static int attempt(Kind kind, const fs::path& from, const fs::path& to) {
        const int reason = call(kind, from, to);
        if (reason != EACCES) return reason;
        const WritableDirectory from_parent(from.parent_path());
        const WritableDirectory to_parent(to.parent_path());
        const WritableDirectory from_itself(from);
        const WritableDirectory to_itself(to);
        return call(kind, from, to);
    }

    static int call(Kind kind, const fs::path& from, const fs::path& to) {
        if (kind == Kind::kExchange) return exchange_names(from, to);
        if (kind == Kind::kToPrivateName && ::rename(from.c_str(), to.c_str()) == 0) return 0;
        return move_to_free_name(from, to);
    }

    struct Step {
        Kind kind;
        std::string from;
        std::string to;
    };
    std::vector<Step> undo_;
};

/// Creates an empty directory that admits no more users than `original` does.
void create_directory_like(const fs::path& original, const fs::path& path) {
    const auto status = link_status(original);
    if (!status || ::mkdir(path.c_str(), S_IRWXU) != 0) throw file_error(original.string(), errno);
    // With an ACL, the group's bits are only a mask.
    if (::lgetxattr(original.c_str(), "system.posix_acl_access", nullptr, 0) > 0) return;
    if (::chown(path.c_str(), status->st_uid, status->st_gid) == 0)
        change_mode(path, status->st_mode | S_IRWXU);
}

/// @return 0 or errno
int replace_entry(Renames& renames, const fs::path& incoming, const fs::path& live, const fs::path& old) {
    if (is_there(live)) {
        int reason = renames.run(Renames::Kind::kExchange, incoming, live);
        if (reason == 0) return renames.run(Renames::Kind::kToPrivateName, incoming, old);
        if (reason == ENOTSUP) reason = renames.run(Renames::Kind::kToPrivateName, live, old);
        if (reason != 0) return reason;
    }
    return renames.run(Renames::Kind::kToFreeName, incoming, live);
}

}  // namespace

void exchange_trees(const fs::path& staged, const fs::path& destination, const ExchangePaths& paths,
                    const ExchangePlan& plan) {
    for (const std::string& path : plan.merged)
        create_directory_like(path_below(destination, path), path_below(paths.old, path));
    Renames renames;
    const auto check = [&](const std::string& path, int reason) {
        if (reason == 0) return;
        renames.undo();
        for (auto merged = plan.merged.rbegin(); merged != plan.merged.rend(); ++merged)
            ::rmdir(path_below(paths.old, *merged).c_str());
        throw file_error(path_below(destination, path).string(), reason);
    };
    check("", renames.run(Renames::Kind::kToPrivateName, staged, paths.transit));
    // These go first, because a file system that ignores case may take a new name for one of them.
    for (const std::string& path : plan.outgoing) {
        const int reason = renames.run(Renames::Kind::kToPrivateName, destination / path, paths.old / path);
        if (reason != ENOENT) check(path, reason);
    }
    for (const std::string& path : plan.incoming)
        check(path, replace_entry(renames, path_below(paths.transit, path), path_below(destination, path),
                                  path_below(paths.old, path)));
}

}  // namespace shoal::client
