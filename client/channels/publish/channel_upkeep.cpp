#include "client/channels/publish/channel_upkeep.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "client/channels/publish/channel_root.hpp"
#include "common/base/error.hpp"
#include "common/posix/secret_file.hpp"

namespace shoal::client {

ChannelUpkeep::ChannelUpkeep(const PublisherOptions& channel, WatchWarnings& warnings)
    : channel_(channel),
      warnings_(warnings),
      publisher_(std::make_unique<Publisher>(channel, Signs::kReleases, std::ref(warnings))) {}

void ChannelUpkeep::start_heartbeat(const std::string& directory) {
    directory_ = directory;
    heartbeat_ = std::make_unique<WatcherHeartbeat>(
        publisher_->root(), channel_.fleet,
        channel_.token.empty() ? std::string() : read_secret(channel_.token), directory);
}

void ChannelUpkeep::maintain(ReleaseRule& rule, Seeder& seeder, bool has_problem) {
    if (schedule_.root_due(UpkeepSchedule::Clock::now(), has_problem)) {
        warnings_.attempt([&] {
            if (register_again()) rule.retry_now();
        });
        warnings_.attempt([&] {
            if (follow_root()) rule.retry_now();
        });
    }
    if (publisher_->signs_heads() && schedule_.head_due(UpkeepSchedule::Clock::now()))
        head_problem_ = warnings_.attempt([&] { keep_head(rule, seeder); });
}

void ChannelUpkeep::released(const Seed& seed) {
    last_hash_ = seed.facts.info_hash;
    last_manifest_ = seed.manifest;
    last_release_.reset();
    schedule_.released();
}

const manifest::Manifest* ChannelUpkeep::last_release() {
    if (last_manifest_.empty())
        if (auto current = publisher_->current()) last_manifest_ = std::move(current->manifest);
    if (last_manifest_.empty()) return nullptr;
    if (!last_release_) last_release_ = manifest::parse_manifest(last_manifest_, "the current release");
    return &*last_release_;
}

/// For a tracker that has lost its database.
bool ChannelUpkeep::register_again() {
    const std::string file = publisher_->files().channel.string();
    const channel::Root& root = publisher_->root();
    const auto lacks = [&](const std::string& url) {
        return ChannelTracker(url, channel_.fleet, root).root(root.name).empty();
    };
    if (channel_.token.empty() || !std::filesystem::exists(file) ||
        std::ranges::none_of(publisher_->trackers().announce_urls(), lacks))
        return false;
    const auto registered = [this](const std::string& url) {
        warnings_("registered the channel again at " + url);
    };
    try {
        register_channel(file, channel_.fleet, read_secret(channel_.token), registered, std::ref(warnings_));
    } catch (const Error& error) {
        // A token that may only publish is no reason to exit: an operator can register the channel.
        throw Error(ExitCode::kFailed, "cannot register the channel again", error.what());
    }
    schedule_.registered();
    return true;
}

bool ChannelUpkeep::follow_root() {
    const ChannelFile newest = load_newest_channel(channel_.channel, channel_.fleet, std::ref(warnings_));
    if (newest.root.root.version <= publisher_->root().version) return false;
    publisher_ = std::make_unique<Publisher>(channel_, Signs::kReleases, std::ref(warnings_));
    start_heartbeat(directory_);
    return true;
}

void ChannelUpkeep::keep_head(ReleaseRule& rule, Seeder& seeder) {
    const auto current = renew_head(*publisher_, last_manifest_);
    if (!current) rule.forget_release();  // the trackers lost a release that was not signed here
    if (current && !current->at_trackers) return;
    if (current && has_released()) seeder.set_items(last_hash_, publisher_->items_of(current->said));
    schedule_.head_confirmed(std::chrono::seconds(publisher_->root().lifetime));
}

}  // namespace shoal::client
