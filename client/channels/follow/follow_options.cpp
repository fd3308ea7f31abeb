#include "client/channels/follow/follow_options.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "channel/wave.hpp"
#include "common/base/error.hpp"

namespace shoal::daemon {

std::string plain_folder(const std::string& folder) {
    const std::filesystem::path path = std::filesystem::path(folder).lexically_normal();
    return (path.has_filename() ? path : path.parent_path()).string();
}

FollowRecord record_after(const FollowRequest& request, const std::string& name, const FollowRecord* before) {
    FollowRecord record;
    record.root = request.channel;
    if (before != nullptr) {
        record.root = before->root;
        record.ratchet = before->ratchet;
        record.head = before->head;
        record.folder = before->folder;
        record.placement = before->placement;
        record.labels = before->labels;
    }
    if (!request.folder.empty()) record.folder = plain_folder(request.folder);
    if (record.folder.empty())
        throw Error(ExitCode::kUsage, name, "is not followed here yet", "name a directory for its releases");
    if (!std::filesystem::path(record.folder).is_absolute())
        throw Error(ExitCode::kUsage, request.folder, "not an absolute path",
                    "give the full path on the daemon's host");
    record.placement = request.placement.value_or(record.placement);
    if (!request.labels) return record;
    record.labels = *request.labels;
    if (record.labels.size() > channel::kMostLabels)
        throw Error(ExitCode::kUsage, "labels", fmt::format("there are more than {}", channel::kMostLabels),
                    "use fewer");
    for (const std::string& label : record.labels)
        if (const std::string problem = channel::label_problem(label); !problem.empty())
            throw Error(ExitCode::kUsage, "label '" + label + "'", problem, "choose another");
    return record;
}

void check_root_change(const Follower& follower, const channel::SignedRoot& offered) {
    if (!follower.hooks().any()) return;
    const channel::SignedRoot trusted = channel::read_signed_root(follower.record().root, "the trusted root");
    if (offered.root.version < trusted.root.version || offered.bytes == trusted.bytes) return;
    try {
        channel::check_successor(trusted, offered);
    } catch (const Error&) {
        throw Error(ExitCode::kRefused, follower.name(),
                    "it has hooks, and this channel file is not the successor of the trusted one",
                    "to trust it anyway, run 'shoal follow' on the daemon's host and repeat a hook");
    }
}

}  // namespace shoal::daemon
