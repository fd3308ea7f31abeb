#include "client/channels/follow/assigned_channels.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <nlohmann/json.hpp>
#include <utility>

#include "client/channels/follow/follow_options.hpp"
#include "client/channels/follow/release_readers.hpp"
#include "client/channels/follow/unfollowed_releases.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/fetch/tracker_api.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::daemon {

bool is_signed_by_fleet(const channel::SignedRoot& root, const client::FleetAccess& fleet) {
    const auto current = fleet.current();
    if (!current) return false;
    std::vector<channel::PublicKey> keys;
    for (const std::string& key : current->file().root_keys)
        keys.push_back(
            channel::read_public_key("untrusted comment: root\n" + key + "\n", fleet.path().string()));
    return !channel::signers_of(root, keys).empty();
}

AssignedChannels::AssignedChannels(const FollowStore& store, fetch::HttpRequests& http,
                                   const client::FleetAccess& fleet)
    : store_(store), http_(http), fleet_(fleet) {
    try {
        const std::string text = store.assignments();
        if (text.empty()) return;
        const nlohmann::json stored = parse_json(text);
        stored.at("labels").get_to(labels_);
        for (const auto& [name, record] : stored.at("withdrawn").items()) {
            withdrawn_[name] = read_follow_record(record);
            undeleted_[name] = false;
        }
    } catch (const std::exception& failure) {
        is_damaged_ = true;
        log::error("cannot read this host's labels", {{"why", failure.what()}});
    }
}

void AssignedChannels::save() const {
    nlohmann::json stored{{"labels", labels_}, {"withdrawn", nlohmann::json::object()}};
    for (const auto& [name, record] : withdrawn_) stored["withdrawn"][name] = write_record(record);
    store_.save_assignments(dump_json(stored));
}

void AssignedChannels::set_labels(std::vector<std::string> labels) {
    require_labels(labels);
    labels_.swap(labels);
    try {
        save();
    } catch (const Error&) {
        labels_.swap(labels);
        throw;
    }
    is_damaged_ = false;
    declined_.clear();
    problems_.clear();
}

void AssignedChannels::offer(const std::string& server, const std::vector<std::string>& names) {
    std::erase_if(problems_, [&](const auto& one) { return !std::ranges::contains(names, one.first); });
    for (const std::string& name : names)
        if (!declined_.contains(name) &&
            std::ranges::none_of(requests_, [&](const auto& one) { return one.second.name == name; }))
            ask({name, server + "/api/v1/channels/" + name}, "");
}

void AssignedChannels::ask(Request request, const std::string& query) {
    const auto id =
        http_.ask(fetch::tracker_request(request.url + "?part=root" + query), channel::kMaxChannelFileBytes);
    requests_.emplace(id, std::move(request));
}

/// Returns nothing if it has to ask for another root first.
std::optional<channel::SignedRoot> AssignedChannels::trusted_root(Request request, const std::string& file) {
    channel::SignedRoot root = channel::read_signed_root(file, "its root");
    if (root.root.name != request.name)
        throw Error(ExitCode::kRefused, "its root", "is that of another channel");
    if (request.trusted) {
        channel::check_successor(*request.trusted, root);
    } else if (!is_signed_by_fleet(root, fleet_)) {
        if (request.newest != 0 || std::cmp_greater(root.root.version, channel::kMostEarlierRoots))
            throw Error(ExitCode::kRefused, "its root", "is not signed by a root key in the fleet file");
        request.newest = root.root.version;
        ask(std::move(request), "&version=1");
        return std::nullopt;
    }
    if (root.root.version >= request.newest) return root;
    const std::string next = fmt::format("&version={}", root.root.version + 1);
    request.trusted = std::move(root);
    ask(std::move(request), next);
    return std::nullopt;
}

std::optional<FollowRecord> AssignedChannels::take(const fetch::HttpLoop::News& news) {
    auto request = requests_.extract(news.id);
    if (!request || news.error || news.head.status != 200) return std::nullopt;  // the next report asks again
    const std::string name = request.mapped().name;
    try {
        const auto root = trusted_root(std::move(request.mapped()), news.body);
        if (!root || !channel::files_for(root->root.hosts, labels_)) return std::nullopt;
        if (root->root.expires <= std::time(nullptr))
            throw Error(ExitCode::kRefused, "its root", "has expired", "run 'shoal channel renew'");
        FollowRecord record;
        if (const auto before = withdrawn_.find(name); before != withdrawn_.end()) {
            record = before->second;
            // A channel that was removed and created again begins with version 1, but expires later.
            const channel::Root last = channel::read_signed_root(record.root, "its last root").root;
            if (root->root.version < last.version && root->root.expires <= last.expires)
                throw Error(ExitCode::kRefused, "its root", "is older than the one that has withdrawn it");
        }
        record.root = news.body;
        record.assigned = true;
        problems_.erase(name);
        return record;
    } catch (const Error& failure) {
        note_problem(name, failure.what());
        return std::nullopt;
    }
}

void AssignedChannels::withdraw(const std::string& name, const FollowRecord& record) {
    withdrawn_[name] = record.settings();
    withdrawn_[name].pinned.reset();  // no host may have that release when the channel returns
    undeleted_[name] = false;
    save();
}

void AssignedChannels::forget(const std::string& name) {
    declined_.erase(name);
    undeleted_.erase(name);
    if (withdrawn_.erase(name) > 0) save();
}

void AssignedChannels::delete_withdrawn() {
    if (undeleted_.empty() || ReleaseReaders::are_mounts_hidden()) return;
    std::erase_if(undeleted_, [this](const auto& one) {
        try {
            return one.second &&
                   std::ranges::all_of(clean_unfollowed(store_, one.first, ReleaseDeletion::kAll),
                                       [](const UnfollowedRelease& release) { return release.kept.empty(); });
        } catch (const std::exception& failure) {
            log::warning("cannot delete a withdrawn channel",
                         {{"channel", one.first}, {"why", failure.what()}});
            return false;
        }
    });
    for (auto& [name, has_waited] : undeleted_) has_waited = true;
}

void AssignedChannels::note_problem(const std::string& name, const std::string& why) {
    if (std::exchange(problems_[name], why) != why)
        log::error("cannot follow an assigned channel", {{"channel", name}, {"why", why}});
}

std::string AssignedChannels::problem() const {
    if (is_damaged_) return "its labels cannot be read: set them again";
    if (problems_.empty()) return {};
    return fmt::format("cannot follow {}: {}", problems_.begin()->first, problems_.begin()->second);
}

}  // namespace shoal::daemon
