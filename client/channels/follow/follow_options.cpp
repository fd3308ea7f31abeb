#include "client/channels/follow/follow_options.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <set>

#include "channel/wave.hpp"
#include "common/base/error.hpp"
#include "common/text/hex.hpp"

namespace shoal::daemon {
namespace {

std::optional<channel::ReleaseName> pinned_release(const FollowRequest& request, const std::string& name,
                                                   const FollowRecord* before) {
    if (request.pin == 0) return std::nullopt;
    if (const auto digest = from_hex<std::tuple_size_v<channel::Sha256>>(request.pin_digest))
        return channel::ReleaseName{*request.pin, *digest};
    const auto fits = [&](const LocalRelease& one) {
        return one.name.number == request.pin && !one.superseded;
    };
    if (const LocalRelease* const kept = before != nullptr ? before->releases.last_of(fits) : nullptr)
        return kept->name;
    throw Error(ExitCode::kFailed, fmt::format("{}@{}", name, *request.pin),
                "is not on this host, and no tracker has supplied it",
                "'shoal channel status' lists the releases");
}

}  // namespace

std::string plain_folder(const std::string& folder) {
    const std::filesystem::path path = std::filesystem::path(folder).lexically_normal();
    return (path.has_filename() ? path : path.parent_path()).string();
}

FollowRecord record_after(const FollowRequest& request, const std::string& name, const FollowRecord* before) {
    FollowRecord record;
    record.root = request.channel;
    if (before != nullptr) {
        record = before->settings();
        record.ratchet = before->ratchet;
        record.head = before->head;
    }
    if (!request.folder.empty()) record.folder = plain_folder(request.folder);
    if (record.folder.empty())
        throw Error(ExitCode::kUsage, name, "is not followed here yet", "name a directory for its releases");
    if (!std::filesystem::path(record.folder).is_absolute())
        throw Error(ExitCode::kUsage, request.folder, "not an absolute path",
                    "give the full path on the daemon's host");
    record.placement = request.placement.value_or(record.placement);
    if (request.files) {
        if (!channel::host_rules_problem({{"files", *request.files}}).empty())
            throw Error(ExitCode::kUsage, "files",
                        "has too many patterns, or one that is empty or unprintable");
        const std::set<std::string> globs(request.files->begin(), request.files->end());
        record.files.assign(globs.begin(), globs.end());
    }
    if (request.pin) record.pinned = pinned_release(request, name, before);
    if (request.labels) require_labels(record.labels = *request.labels);
    return record;
}

void require_labels(const std::vector<std::string>& labels) {
    if (labels.size() > channel::kMostLabels)
        throw Error(ExitCode::kUsage, "labels", fmt::format("there are more than {}", channel::kMostLabels),
                    "use fewer");
    for (const std::string& label : labels)
        if (const std::string problem = channel::label_problem(label); !problem.empty())
            throw Error(ExitCode::kUsage, "label '" + label + "'", problem, "choose another");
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
