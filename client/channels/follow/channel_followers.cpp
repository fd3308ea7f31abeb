#include "client/channels/follow/channel_followers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <utility>

#include "channel/channel_name.hpp"
#include "channel/ed25519.hpp"
#include "channel/release_item.hpp"
#include "channel/wave.hpp"
#include "client/channels/follow/follow_options.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"
#include "client/content/free_space.hpp"
#include "common/base/digest.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/base/version.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/text/base64.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

std::string what_of(const std::exception_ptr& failure) {
    try {
        std::rethrow_exception(failure);
    } catch (const std::exception& known) {
        return known.what();
    }
}

}  // namespace

ChannelFollowers::ChannelFollowers(Engine& engine, client::Swarm& swarm, const fs::path& state_folder,
                                   std::string host_name, std::function<double()> random,
                                   client::FleetAccess fleet)
    : engine_(engine),
      swarm_(swarm),
      items_(swarm, engine, random),
      store_(state_folder),
      packages_(state_folder / "packages"),
      host_name_(std::move(host_name)),
      host_(store_.host_id(host_name_)),
      random_(std::move(random)),
      fleet_(std::move(fleet)),
      http_(fleet_.authorizer(), [this] { return describe_host(); }) {
    http_.set_labels(assigned_.labels());
}

ChannelFollowers::~ChannelFollowers() = default;

void ChannelFollowers::load() {
    for (FollowRecord& record : store_.load()) {
        try {
            const channel::SignedRoot root = channel::read_signed_root(record.root, "the channel's file");
            FollowHooks hooks = store_.hooks(root.root.name);
            record.folder = plain_folder(record.folder);
            store_.back_up(root.root.name, record);
            insert(std::move(record), std::move(hooks)).follower->go_on();
        } catch (const std::exception& failure) {
            log::error("a channel is not followed any more", {{"why", failure.what()}});
        }
    }
}

ChannelFollowers::Followed& ChannelFollowers::insert(FollowRecord record, FollowHooks hooks) {
    Followed one;
    FollowerCalls& calls = *this;
    record.host_labels = assigned_.labels();
    one.follower = std::make_unique<Follower>(std::move(record), std::move(hooks), host_, calls);
    const std::string name = one.follower->name();
    one.package = std::make_unique<PackageFetch>(name, http_, swarm_, packages_);
    Followed& inserted = followed_.insert_or_assign(name, std::move(one)).first->second;
    listen(inserted);
    return inserted;
}

void ChannelFollowers::listen(Followed& one) {
    use_access_key(one);
    one.feeds.clear();
    one.roots.clear();
    std::vector<std::string> urls;
    one.trackers = fleet_.channel_trackers(one.follower->root().trackers);
    for (const std::string& tracker : one.trackers) {
        urls.push_back(client::channels_url(tracker) + "/" + one.follower->name());
        one.feeds.push_back(std::make_unique<client::HeadFeed>(http_, urls.back(), random_));
        one.feeds.back()->tick(std::chrono::steady_clock::now());
        one.roots.push_back(std::make_unique<client::RootFeed>(http_, urls.back()));
    }
    one.reports = std::make_unique<client::HostReports>(http_, urls, random_);
    one.package->use_trackers(one.trackers);
}

void ChannelFollowers::use_access_key(const Followed& one) {
    if (!fleet_.current()) http_.set_access_key(one.follower->name(), one.follower->root().access_key);
}

bool ChannelFollowers::update_trackers(Followed& one) {
    use_access_key(one);
    if (fleet_.channel_trackers(one.follower->root().trackers) == one.trackers) return false;
    log::info("a channel has other trackers", {{"channel", one.follower->name()}});
    listen(one);
    return true;
}

std::vector<int> ChannelFollowers::file_descriptors() const {
    std::vector<int> all = http_.file_descriptors();
    all.insert(all.end(), {hooks_.file_descriptor(), jobs_.file_descriptor()});
    return all;
}

void ChannelFollowers::work(Time now) {
    for (const fetch::HttpLoop::News& news : http_.take()) {
        departures_.take(news, now);
        for (auto& [name, one] : followed_) take(one, news, now);
        if (auto record = assigned_.take(news)) follow_assigned(std::move(*record));
    }
    update_assignments();
    for (const HookResult& result : hooks_.collect(now)) {
        for (auto& [name, one] : followed_) {
            if (one.hook != result.torrent) continue;
            one.hook = 0;
            one.follower->hook_ended(result);
            break;
        }
    }
    for (const client::FileJobs::Ended& ended : jobs_.take()) {
        const auto found = std::find_if(followed_.begin(), followed_.end(),
                                        [&](const auto& entry) { return entry.second.file_job == ended.id; });
        if (found != followed_.end())
            found->second.follower->written_out(ended.failure);
        else if (ended.failure)
            log::warning("cannot delete an old release", {{"why", what_of(ended.failure)}});
    }
    for (auto& [name, one] : followed_) {
        // The release may have come by another route, or be wanted no longer.
        if (!one.follower->asks_for(one.package->release()) &&
            !one.follower->compares_with(one.package->release()))
            one.package->cancel();
        take_package(one, one.package->poll(now));
        one.follower->look();
        report(one, now, false);
    }
    http_.flush();
}

void ChannelFollowers::report_host(Time now) {
    // This is sooner than a channel's own periodic report would be.
    next_host_report_ =
        now + std::chrono::duration_cast<Time::duration>(client::kReportInterval * (0.5 + 0.1 * random_()));
    for (const std::string& tracker : fleet_.trackers({})) http_.report_host(tracker);
    for (auto& [name, one] : followed_) one.reports->advance(now);
}

void ChannelFollowers::report_now() {
    fleet_.reload();
    for (auto& [name, one] : followed_) update_trackers(one);
    http_.forget_answers();
    report_host(std::chrono::steady_clock::now());
}

void ChannelFollowers::report_departure() const {
    const auto fleet = fleet_.current();
    if (!fleet || !has_unfollowed_ || !followed_.empty()) return;
    for (const std::string& tracker : fleet->file().trackers) {
        try {
            client::forget_host(tracker, *fleet, host_);
        } catch (const Error& failure) {
            log::warning("a tracker may still list this host", {{"why", failure.what()}});
        }
    }
}

void ChannelFollowers::tick(Time now) {
    if (now >= next_host_report_) report_host(now);
    for (auto& [name, one] : followed_) {
        update_trackers(one);
        for (const auto& feed : one.feeds) feed->tick(now);
        items_.look(one.follower->root(), is_deaf(one), now);
        one.follower->tick();
        if (std::exchange(one.fetches, false) || one.reports->is_due(now)) one.changed = true;
        report(one, now, true);
    }
    if (now >= next_deletion_) {
        next_deletion_ = now + std::chrono::seconds(10);
        assigned_.delete_withdrawn();
    }
    items_.tick(now);
    departures_.tick(now);
    http_.flush();
}

void ChannelFollowers::report(Followed& one, Time now, bool all) {
    if (!std::exchange(one.changed, false)) return;
    const FollowView view = one.follower->view();
    one.progress.observe(view, one.follower->bottleneck(), now);
    one.fetches = !all && view.state == FollowState::kFetching;
    if (one.fetches) return;
    channel::FollowerReport report = report_of(one, view);
    report.head = encode_base64(one.follower->head_for_trackers());
    one.reports->tell(std::move(report), now);
}

channel::FollowerReport ChannelFollowers::report_of(const Followed& one, const FollowView& view) const {
    channel::FollowerReport report = one.progress.report(view);
    report.host = host_;
    report.name = host_name_;
    report.instance = instance_;
    return report;
}

void ChannelFollowers::replace_host_id() {
    log::warning("a clone uses this host's id: choosing another", {{"id", host_}});
    try {
        store_.replace_host_id();
        host_ = store_.host_id(host_name_);
    } catch (const Error& failure) {
        log::error("the new id lasts only until a restart", {{"why", failure.what()}});
        host_ = random_id().substr(0, host_.size());
    }
    for (auto& [name, one] : followed_) one.follower->set_host(host_);
}

void ChannelFollowers::take(Followed& one, const fetch::HttpLoop::News& news, Time now) {
    if (one.reports->take(news, now)) {
        one.changed = true;  // what came meanwhile
        if (one.reports->take_duplicate()) replace_host_id();
        one.reports->send_release_if_asked(std::bind_front(&Follower::package, one.follower.get()));
        return;
    }
    if (one.package->owns(news.id)) return take_package(one, one.package->take(news, now));
    for (std::size_t i = 0; i < one.feeds.size(); ++i) {
        if (one.roots[i]->owns(news.id)) return take_root(one, i, news, now);
        if (!one.feeds[i]->owns(news.id)) continue;
        for (const client::HeadNews& said : one.feeds[i]->take(news, now)) {
            one.roots[i]->look(said.root_version, one.follower->root().version, now);
            if (!said.head.empty()) one.follower->take_head(said.head, HeadSource::kTracker, said.now);
            if (said.first) one.reports->repeat_to(i);
        }
        // A tracker that has lost the channel sends no event, and learns of its followers only from reports.
        if (news.over) one.reports->repeat_to(i);
        return;
    }
}

void ChannelFollowers::take_root(Followed& one, std::size_t tracker, const fetch::HttpLoop::News& news,
                                 Time now) {
    client::RootFeed& feed = *one.roots[tracker];
    const auto file = feed.take(news, one.follower->root().version, now);
    if (!file) return;
    if (!one.follower->take_root(*file)) return feed.refuse(now);
    if (!update_trackers(one)) feed.go_on(one.follower->root().version, now);
}

void ChannelFollowers::take_item(const client::ItemReceived& received) {
    if (channel::claims_to_be_head(received.item)) {
        // Whose it is stands in it; the follower judges all else.
        for (auto& [name, one] : followed_)
            if (received.item.find(fmt::format("4:salt{}:{}3:seq", name.size(), name)) != std::string::npos)
                one.follower->take_head(received.item, HeadSource::kPeer);
        return;
    }
    for (auto& [name, one] : followed_) take_release_item(one, received);
}

void ChannelFollowers::take_release_item(Followed& one, const client::ItemReceived& received) {
    const auto& head = one.follower->head();
    if (!head || !received.item.contains(channel::view(head->head.digest))) return;
    try {
        one.released = channel::read_release_item(received.item, one.follower->root(), "a release");
    } catch (const Error& failure) {
        log::warning("release refused", {{"channel", one.follower->name()}, {"why", failure.what()}});
        return;
    }
    constexpr std::size_t kMaxManifestPeers = 10;
    if (received.from.port != 0 && one.peers.size() < kMaxManifestPeers)
        one.peers.push_back(received.from.to_string());
    help(one);
}

void ChannelFollowers::help(Followed& one) {
    Follower& follower = *one.follower;
    if (one.bundled && follower.asks_for(one.bundled->release.name())) {
        const channel::Publication given = std::move(*std::exchange(one.bundled, std::nullopt));
        one.package->cancel();
        return follower.take_package(channel::write_package(given.release, given.manifest), "the bundle",
                                     one.bundled_content);
    }
    // A tracker's manifest has the chunk index, which saves bytes: peers have none.
    if (one.released && !one.package->is_active()) follower.take_release(*one.released, one.peers);
}

void ChannelFollowers::take_package(Followed& one, const std::optional<PackageFetch::Result>& result) {
    if (!result) return;
    if (result->failure.empty() && one.follower->compares_with(one.package->release()))
        return one.follower->compare_with(result->package, result->source);
    if (result->failure.empty()) return one.follower->take_package(result->package, result->source);
    one.follower->package_failed(result->failure);
    help(one);
    const auto& head = one.follower->head();
    const channel::ReleaseName& wanted = one.package->release();
    if (head && one.follower->asks_for(wanted)) items_.ask_for_release(*head, wanted);
}

FollowHooks ChannelFollowers::hooks_for(const FollowRequest& request, const channel::SignedRoot& root,
                                        const Follower* known) const {
    if (!request.hooks_mark.empty()) {
        FollowHooks hooks = store_.hooks(root.root.name);
        if (hooks.mark == request.hooks_mark) return hooks;
        throw Error(ExitCode::kUsage, root.root.name, "its hooks can be changed only on the daemon's host",
                    "run 'shoal follow' there");
    }
    if (known == nullptr) {
        store_.remove_hooks(root.root.name);
        return {};
    }
    check_root_change(*known, root);
    return known->hooks();
}

void ChannelFollowers::follow(const FollowRequest& request) {
    const auto named = followed_.find(request.name);
    if (request.channel.empty() && named == followed_.end())
        throw Error(ExitCode::kUsage, request.name, "is not followed here",
                    "pass its channel file and a directory");
    const std::string file =
        request.channel.empty() ? named->second.follower->record().root : request.channel;
    const channel::SignedRoot root = channel::read_signed_root(file, "the channel's file");
    const std::string& name = root.root.name;
    const auto found = followed_.find(name);
    const Follower* const known = found == followed_.end() ? nullptr : found->second.follower.get();
    FollowRecord record = record_after(request, name, known == nullptr ? nullptr : &known->record());
    require_own_folder(name, record.folder);
    FollowHooks hooks = hooks_for(request, root, known);
    if (known != nullptr && known->record().folder == record.folder) {
        found->second.follower->choose(record.files, record.pinned);
        found->second.follower->change(file, record.labels, std::move(hooks), record.placement);
        return listen(found->second);
    }
    ReleaseFolders(record.folder, record.placement).open();
    assigned_.forget(name);
    store_.save(name, record);
    log::info("channel followed", {{"channel", name}, {"folder", record.folder}});
    if (known != nullptr) stop(found->second);
    departures_.cancel(name);
    Followed& one = insert(record, hooks);
    if (record.root == file) return one.follower->go_on();
    one.follower->change(file, record.labels, std::move(hooks), record.placement);
    listen(one);
}

void ChannelFollowers::require_own_folder(const std::string& channel, const std::string& folder) const {
    for (const auto& [other, one] : followed_)
        if (other != channel && one.follower->record().folder == folder)
            throw Error(ExitCode::kUsage, folder, fmt::format("is the directory of '{}'", other),
                        "choose another directory");
}

void ChannelFollowers::follow_assigned(FollowRecord record) {
    const std::string name = channel::read_signed_root(record.root, "its root").root.name;
    if (followed_.contains(name)) return;
    try {
        if (record.folder.empty())
            record.folder = plain_folder(fs::path(engine_.session().download_folder) /
                                         fs::path(channel::channel_file_name(name)).stem());
        require_own_folder(name, record.folder);
        if (!assigned_.was_withdrawn(name)) store_.remove_hooks(name);
        FollowHooks hooks = store_.hooks(name);
        ReleaseFolders(record.folder, record.placement).open();
        store_.save(name, record);
        log::info("channel assigned", {{"channel", name}, {"folder", record.folder}});
        departures_.cancel(name);
        insert(std::move(record), std::move(hooks)).follower->go_on();
        assigned_.forget(name);
    } catch (const std::exception& failure) {
        assigned_.note_problem(name, failure.what());
    }
}

void ChannelFollowers::update_assignments() {
    for (auto& [server, names] : http_.take_assigned()) {
        std::erase_if(names, [this](const std::string& name) { return followed_.contains(name); });
        assigned_.offer(server, names);
    }
    for (auto next = followed_.begin(); next != followed_.end() && assigned_.knows_labels();) {
        const auto& [name, one] = *next++;
        if (!one.follower->is_withdrawn()) continue;
        try {
            assigned_.withdraw(name, one.follower->record());
            remove(std::string(name), true);
        } catch (const Error& failure) {
            assigned_.note_problem(name, failure.what());
        }
    }
}

void ChannelFollowers::set_labels(std::vector<std::string> labels) {
    if (labels == assigned_.labels() && assigned_.knows_labels()) return;
    assigned_.set_labels(std::move(labels));
    http_.set_labels(assigned_.labels());
    for (auto& [name, one] : followed_) one.follower->set_host_labels(assigned_.labels());
    update_assignments();
    report_host(std::chrono::steady_clock::now());
}

channel::HostReport ChannelFollowers::describe_host() const {
    const SessionStats stats = engine_.stats();
    channel::HostReport report;
    report.host = host_;
    report.name = host_name_;
    report.interval = client::kReportInterval.count();
    report.zone = stats.zone.zone;
    report.version = version();
    report.problem = stats.cannot_save || assigned_.problem().empty() ? stats.problem : assigned_.problem();
    report.affects_channels = stats.cannot_save;
    report.labels = assigned_.labels();
    if (const auto space = client::FreeSpace::of(engine_.session().download_folder))
        report.free_bytes = static_cast<std::int64_t>(std::min<std::uint64_t>(space->bytes(), INT64_MAX));
    return report;
}

void ChannelFollowers::stop(Followed& one) {
    one.leaving = true;
    one.follower->leave();
    if (!one.follower->record().releases.all().empty()) store_.save_unfollowed(one.follower->record());
    items_.pass_on(one.follower->name(), {});
    one.package->cancel();
}

void ChannelFollowers::unfollow(std::string_view channel) {
    if (!followed_.contains(channel))
        throw Error(ExitCode::kUsage, channel, "is not followed here",
                    "'shoal follow' lists the followed channels");
    remove(std::string(channel), false);
    assigned_.decline(std::string(channel));
    has_unfollowed_ = true;
}

void ChannelFollowers::remove(const std::string& channel, bool keeps_hooks) {
    const auto found = followed_.find(channel);
    Followed& one = found->second;
    // First what a restart would read.
    const FollowRecord& record = one.follower->record();
    store_.remove(channel, record.releases.all().empty() ? nullptr : &record, keeps_hooks);
    stop(one);
    departures_.add(found->first, std::move(one.reports), report_of(one, one.follower->view()),
                    std::chrono::steady_clock::now());
    followed_.erase(found);
    log::info("channel unfollowed", {{"channel", channel}});
}

std::vector<FollowView> ChannelFollowers::followed() const {
    std::vector<FollowView> all;
    for (const auto& [name, one] : followed_) {
        FollowView view = one.follower->view();
        view.root_digest = sha256_hex(channel::read_unfinished_root(one.follower->record().root, name).bytes);
        if (is_deaf(one)) view.tracker_trouble = one.feeds.front()->trouble();
        for (const auto& roots : one.roots)
            if (view.tracker_trouble.empty()) view.tracker_trouble = roots->trouble();
        all.push_back(std::move(view));
    }
    return all;
}

bool ChannelFollowers::is_deaf(const Followed& one) {
    return std::all_of(one.feeds.begin(), one.feeds.end(),
                       [](const auto& feed) { return !feed->trouble().empty(); });
}

void ChannelFollowers::say(std::string_view channel, std::vector<std::string> items) {
    items_.say(std::string(channel), items, std::chrono::steady_clock::now());
    for (std::string& item : items) take_item({std::move(item), {}});
}

std::string ChannelFollowers::take_bundle(const std::string& bytes, const std::string& content) {
    const channel::Bundle bundle = channel::read_bundle(bytes, client::kMaxManifestOfRelease, "the bundle");
    const std::string name = channel::read_signed_root(bundle.root, "the bundle").root.name;
    const auto found = followed_.find(name);
    if (found == followed_.end())
        throw Error(ExitCode::kUsage, name, "is not followed here", "'shoal follow' it first");
    if (!content.empty() && !fs::path(content).is_absolute())
        throw Error(ExitCode::kUsage, content, "not an absolute path",
                    "give the full path on the daemon's host");
    Followed& one = found->second;
    for (const std::string& root : bundle.earlier_roots) one.follower->take_root(root);
    one.follower->take_root(bundle.root);
    update_trackers(one);
    try {
        one.bundled = channel::read_publication(bundle.publication, one.follower->root(),
                                                client::kMaxManifestOfRelease, "the bundle");
    } catch (const Error& failure) {
        return failure.what();
    }
    one.bundled_content = content;
    const std::string head = channel::write_head(one.bundled->head);
    std::string why = one.follower->take_head(head);
    if (!why.empty()) one.bundled.reset();
    help(one);
    return why;
}

void ChannelFollowers::save(const Follower& follower) {
    if (!of(follower).leaving) store_.save(follower.name(), follower.record());
}

void ChannelFollowers::changed(const Follower& follower) {
    Followed& one = of(follower);
    one.changed = true;
    if (one.leaving) return;
    const auto& head = follower.head();
    if (!head) return;
    // With its release: who hears of a head hangs up on the peers of the one before.
    const auto& released = follower.released();
    const bool known = released && released->name() == head->head.newest();
    const LocalRelease* const here = follower.record().releases.find(head->head.newest());
    if (!known && (here == nullptr || !here->complete)) return;
    std::vector<std::string> items{channel::write_head(*head)};
    if (known)
        if (auto item = channel::write_release_item(*released, nullptr)) items.push_back(std::move(*item));
    items_.pass_on(follower.name(), std::move(items));
}

void ChannelFollowers::ask_for_release(const Follower& follower, const channel::ReleaseName& name) {
    const bool may_reuse = !follower.record().releases.all().empty();
    of(follower).package->start(name, may_reuse);
}

void ChannelFollowers::run(const Follower& follower, HookJob job) {
    Followed& one = of(follower);
    job.torrent = one.hook = ++last_hook_;
    one.hook_event = job.event;
    one.changed = true;
    hooks_.submit(std::move(job), std::chrono::steady_clock::now());
}

void ChannelFollowers::stop_hook(const Follower& follower) {
    Followed& one = of(follower);
    if (one.hook != 0) hooks_.cancel(one.hook_event, std::exchange(one.hook, 0));
}

void ChannelFollowers::write_out(const Follower& follower, const fs::path& folder) {
    of(follower).file_job = ++last_job_;
    jobs_.start(last_job_, [folder](const client::FileJobs::Stopped&) { flush_existing(folder); });
}

void ChannelFollowers::delete_later(const fs::path& folder) {
    jobs_.start(++last_job_, [folder](const client::FileJobs::Stopped&) { delete_all(folder); });
}

}  // namespace shoal::daemon
