#include "tracker/channels/channel_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "channel/ancestry.hpp"
#include "channel/bencode_reader.hpp"
#include "channel/release_manifest.hpp"
#include "common/base/error.hpp"
#include "common/text/bencode_writer.hpp"

namespace shoal::tracker {
namespace {

using Outcome = ChannelAnswer::Outcome;

constexpr std::int64_t kMostReleases = 100;  // of a channel, whatever its followers keep

std::string write_files(const std::vector<std::shared_ptr<const std::string>>& files) {
    std::string bytes;
    if (files.empty()) return bytes;
    BencodeWriter out(bytes);
    out.begin_list();
    for (const auto& file : files) out.string(*file);
    out.end();
    return bytes;
}

std::vector<std::shared_ptr<const std::string>> read_files(std::string_view bytes, std::string source) {
    std::vector<std::shared_ptr<const std::string>> files;
    if (bytes.empty()) return files;
    channel::BencodeReader in(bytes, std::move(source));
    in.begin_list();
    while (!in.at_end()) files.push_back(shared_bytes(std::string(in.string(channel::kMaxChannelFileBytes))));
    in.end();
    in.finish();
    return files;
}

channel::UnixSeconds signed_at(const channel::SignedHead& head, const channel::Root& root) {
    return std::max<channel::UnixSeconds>(1, head.head.expires - root.lifetime);
}

ChannelAnswer unknown(std::string_view name) {
    return {Outcome::kUnknown, fmt::format("there is no channel '{}'", name)};
}

}  // namespace

bool ChannelTable::put_before_the_oldest(Entry& entry, const channel::SignedRoot& root,
                                         std::string_view file) {
    auto& earlier = entry.view.earlier_roots;
    const channel::SignedRoot oldest =
        earlier.empty() ? entry.root : channel::read_signed_root(*earlier.front(), "the oldest root");
    if (root.root.version + 1 != oldest.root.version || earlier.size() >= channel::kMostEarlierRoots)
        return false;
    try {
        channel::check_successor(root, oldest);
    } catch (const Error&) {
        return false;
    }
    earlier.insert(earlier.begin(), shared_bytes(std::string(file)));
    changed_.insert(entry.view.name);
    return true;
}

ChannelAnswer ChannelTable::put_root(std::string_view file) {
    channel::SignedRoot root;
    try {
        root = channel::read_signed_root(file, "the body");
    } catch (const Error& failure) {
        return {Outcome::kMalformed, failure.what()};
    }
    const Lock lock(mutex_);
    const auto there = entries_.find(root.root.name);
    if (there == entries_.end() && entries_.size() >= most_)
        return {Outcome::kRefused, fmt::format("the tracker already has its maximum of {} channels", most_)};
    Entry entry;
    if (there != entries_.end()) {
        entry = there->second;
        if (entry.root.bytes == root.bytes) return {Outcome::kKnown, {}};
        if (put_before_the_oldest(there->second, root, file)) return {};
        if (root.root.version <= entry.root.root.version)
            return {Outcome::kBehind, fmt::format("root {} of '{}' is already registered",
                                                  entry.root.root.version, root.root.name)};
        try {
            channel::check_successor(entry.root, root);
        } catch (const Error& failure) {
            return {Outcome::kRefused, failure.what()};
        }
    }
    if (entry.view.root) {
        entry.view.earlier_roots.push_back(std::move(entry.view.root));
        if (entry.view.earlier_roots.size() > channel::kMostEarlierRoots)
            entry.view.earlier_roots.erase(entry.view.earlier_roots.begin());
    }
    entry.view.name = root.root.name;
    entry.view.root = shared_bytes(std::string(file));
    entry.view.root_version = root.root.version;
    entry.view.host_rules = std::make_shared<const std::vector<channel::HostRule>>(root.root.hosts);
    entry.view.awaited.reset();  // its key may be revoked
    entry.view.root_expires = root.root.expires;
    entry.view.head_lifetime = root.root.lifetime;
    entry.ratchet = channel::Ratchet(root.root, entry.ratchet, "its ratchet").write();
    if (entry.view.package) {
        try {
            channel::read_publication(entry.view.publication(), root.root, kMaxReleaseManifestBytes, "it");
        } catch (const Error&) {
            entry.view.withdraw_publication();
        }
    }
    if (!entry.view.package)
        entry.view.sequence = channel::Ratchet(root.root, entry.ratchet, "its ratchet").highest();
    drop_foreign_releases(entry, root.root);
    entry.root = std::move(root);
    changed_.insert(entry.view.name);
    entries_.insert_or_assign(entry.view.name, std::move(entry));
    return {};
}

ChannelAnswer ChannelTable::publish(std::string_view name, std::string_view publication,
                                    channel::UnixSeconds now) {
    const Lock lock(mutex_);
    const auto found = entries_.find(name);
    if (found == entries_.end()) return unknown(name);
    if (found->second.view.package && found->second.view.publication() == publication)
        return {Outcome::kKnown, {}};
    try {
        return take_publication(found->second,
                                channel::read_publication(publication, found->second.root.root,
                                                          kMaxReleaseManifestBytes, "the publication"),
                                now);
    } catch (const Error& failure) {
        return {Outcome::kRefused, failure.what()};
    }
}

ChannelAnswer ChannelTable::point(std::string_view name, std::string_view head, channel::UnixSeconds now) {
    const Lock lock(mutex_);
    const auto found = entries_.find(name);
    if (found == entries_.end()) return unknown(name);
    const ChannelView& view = found->second.view;
    if (view.head && *view.head == head) return {Outcome::kKnown, {}};
    try {
        const channel::SignedHead signed_head = channel::read_head(head, "the head");
        return point_to_kept(found->second, signed_head, now)
            .value_or(
                ChannelAnswer{Outcome::kRefused,
                              fmt::format("the tracker does not have release {}: send it with its manifest",
                                          signed_head.head.release)});
    } catch (const Error& failure) {
        return {Outcome::kRefused, failure.what()};
    }
}

ChannelAnswer ChannelTable::recover(std::string_view name, std::string_view head) {
    const Lock lock(mutex_);
    const auto found = entries_.find(name);
    if (found == entries_.end()) return unknown(name);
    Entry& entry = found->second;
    try {
        const channel::SignedHead signed_head = channel::read_head(head, "the head");
        channel::Ratchet ratchet(entry.root.root, entry.ratchet, "its ratchet");
        // An expired head still shows which numbers were used, and followers check the expiry themselves.
        const channel::Decision decision = ratchet.offer(signed_head, 0);
        if (decision.verdict == channel::Verdict::kKnown) {
            if (!entry.view.package) entry.view.awaited = signed_head;
            return {Outcome::kKnown, {}};
        }
        if (decision.verdict != channel::Verdict::kNew) return {Outcome::kRefused, decision.why};
        entry.view.used.add_after_gap(signed_head.head.release, signed_head.head.sequence);
        entry.view.sequence = signed_head.head.sequence;
        entry.ratchet = ratchet.write();
        entry.view.withdraw_publication();
        entry.view.awaited = signed_head;
        changed_.insert(entry.view.name);
        return point_to_kept(entry, signed_head, signed_at(signed_head, entry.root.root))
            .value_or(ChannelAnswer{});
    } catch (const Error& failure) {
        return {Outcome::kRefused, failure.what()};
    }
}

ChannelAnswer ChannelTable::complete(std::string_view name, std::string_view package,
                                     channel::UnixSeconds now) {
    try {
        const Lock lock(mutex_);
        const auto found = entries_.find(name);
        if (found == entries_.end()) return unknown(name);
        Entry& entry = found->second;
        const auto missing = entry.view.missing_release();
        if (!missing) return {Outcome::kBehind, "the tracker lacks no release"};
        channel::Package sent =
            channel::read_package(package, entry.root.root, kMaxReleaseManifestBytes, "the release");
        const auto head = entry.view.awaited;
        if (sent.release.name().digest != missing || (head && head->head.newest() != sent.release.name()))
            return {Outcome::kRefused, "the tracker has not asked for this release"};
        if (head)
            return take_publication(entry, {*head, std::move(sent.release), std::move(sent.manifest)},
                                    signed_at(*head, entry.root.root));
    } catch (const Error& failure) {
        return {Outcome::kRefused, failure.what()};
    }
    return offer(name, package, now);
}

std::optional<ChannelAnswer> ChannelTable::point_to_kept(Entry& entry, const channel::SignedHead& head,
                                                         channel::UnixSeconds now) {
    const auto release = std::ranges::find(entry.view.releases, head.head.newest(), &KeptRelease::name);
    if (release == entry.view.releases.end()) return std::nullopt;
    channel::Package package =
        channel::read_package(*release->package, entry.root.root, kMaxReleaseManifestBytes, "the release");
    return take_publication(entry, {head, std::move(package.release), std::move(package.manifest)}, now);
}

ChannelAnswer ChannelTable::take_publication(Entry& entry, const channel::Publication& publication,
                                             channel::UnixSeconds now) {
    channel::Ratchet ratchet(entry.root.root, entry.ratchet, "its ratchet");
    const channel::Decision decision = ratchet.offer(publication.head, now);
    switch (decision.verdict) {
        case channel::Verdict::kNew:
            break;
        case channel::Verdict::kKnown:
            if (!entry.view.package) break;  // recover() has taken the head alone
            // The head is there, then, with another manifest: the first one stays.
            return {Outcome::kBehind, "this head was already published with a different manifest"};
        case channel::Verdict::kOlder:
        case channel::Verdict::kConflict:
            return {Outcome::kBehind, decision.why};
        case channel::Verdict::kExpired:
            return {Outcome::kRefused, decision.why + " by the tracker's clock"};
        case channel::Verdict::kForeign:
            return {Outcome::kRefused, decision.why};
    }
    if (std::string problem = channel::manifest_problem(publication.release.release, publication.manifest);
        !problem.empty())
        return {Outcome::kRefused, std::move(problem)};
    entry.ratchet = ratchet.write();
    entry.view.show(publication);
    keep(entry, publication, now);
    changed_.insert(entry.view.name);
    return {};
}

void ChannelTable::keep(Entry& entry, const channel::Publication& publication, channel::UnixSeconds now) {
    std::vector<KeptRelease>& releases = entry.view.releases;
    const channel::ReleaseName name = publication.release.name();
    const auto known = std::find_if(releases.begin(), releases.end(),
                                    [&](const KeptRelease& kept) { return kept.name == name; });
    if (known != releases.end()) {
        if (known->published_at == 0) {
            known->published_at = now;
            changed_releases_.emplace(entry.view.name, name.digest);
        }
        std::rotate(known, known + 1, releases.end());
        return;
    }
    releases.push_back(kept_release(publication.release, entry.view.package, now));
    changed_releases_.emplace(entry.view.name, name.digest);
    drop_old_releases(entry, entry.view.needed_beside());
}

void ChannelTable::drop_old_releases(Entry& entry, const std::vector<channel::Sha256>& needed) {
    std::vector<KeptRelease>& releases = entry.view.releases;
    const auto most = static_cast<std::size_t>(std::min(entry.root.root.keep, kMostReleases));
    const std::set<channel::Sha256> ancestry = channel::ancestry_of(entry.view.digest, releases);
    for (const bool drops_useful : {false, true}) {
        for (auto one = releases.begin(); releases.size() > most && one + 1 != releases.end();) {
            const bool useful = ancestry.contains(one->name.digest) || one->published_at == 0;
            if ((useful && !drops_useful) || std::ranges::count(needed, one->name.digest) > 0) {
                ++one;
                continue;
            }
            changed_releases_.emplace(entry.view.name, one->name.digest);
            one = releases.erase(one);
        }
    }
}

ChannelAnswer ChannelTable::offer(std::string_view name, std::string_view package,
                                  channel::UnixSeconds published_at) {
    const Lock lock(mutex_);
    const auto found = entries_.find(name);
    if (found == entries_.end()) return unknown(name);
    Entry& entry = found->second;
    ChannelView& view = entry.view;
    try {
        const channel::Package offered =
            channel::read_package(package, entry.root.root, kMaxReleaseManifestBytes, "the release");
        const channel::ReleaseName one = offered.release.name();
        for (KeptRelease& kept : view.releases) {
            if (kept.name == one) {
                if (kept.published_at != 0 || published_at == 0) return {Outcome::kKnown, {}};
                kept.published_at = published_at;
                changed_releases_.emplace(view.name, one.digest);
                return {};
            }
            if (kept.name.number == one.number)
                return {Outcome::kBehind, fmt::format("a different release {} already exists", one.number)};
        }
        // The one that was named last stays at the end.
        const bool any_named = view.sequence > 0 && !view.releases.empty();
        view.releases.insert(view.releases.end() - (any_named ? 1 : 0),
                             kept_release(offered.release, shared_bytes(std::string(package)), published_at));
        changed_releases_.emplace(view.name, one.digest);
        view.used.add(one.number, 0);
        changed_.insert(view.name);
        std::vector<channel::Sha256> needed = view.needed_beside();
        needed.push_back(one.digest);
        drop_old_releases(entry, needed);
        return {};
    } catch (const Error& failure) {
        return {Outcome::kRefused, failure.what()};
    }
}

ChannelAnswer ChannelTable::record_change(std::string_view name, std::string_view change) {
    const Lock lock(mutex_);
    const auto found = entries_.find(name);
    if (found == entries_.end()) return unknown(name);
    const auto read = channel::read_change(change, found->second.root.root);
    if (!read) return {Outcome::kRefused, "not a change that a head key of this channel has signed"};
    if (!found->second.view.record(*read, change)) return {Outcome::kKnown, {}};
    changed_.insert(found->first);
    return {};
}

bool ChannelTable::remove(std::string_view name) {
    const Lock lock(mutex_);
    const auto found = entries_.find(name);
    if (found == entries_.end()) return false;
    changed_.insert(found->first);
    entries_.erase(found);
    return true;
}

std::optional<ChannelView> ChannelTable::find(std::string_view name) const {
    const Lock lock(mutex_);
    const auto found = entries_.find(name);
    if (found == entries_.end()) return std::nullopt;
    return found->second.view;
}

std::vector<std::string> ChannelTable::assigned_to(const std::vector<std::string>& labels) const {
    std::vector<std::string> names;
    const Lock lock(mutex_);
    for (const auto& [name, entry] : entries_)
        if (channel::files_for(entry.root.root.hosts, labels)) names.push_back(name);
    return names;
}

std::vector<ChannelView> ChannelTable::all() const {
    const Lock lock(mutex_);
    std::vector<ChannelView> views;
    for (const auto& [name, entry] : entries_) views.push_back(entry.view);
    return views;
}

void ChannelTable::drop_foreign_releases(Entry& entry, const channel::Root& root) {
    auto& changed = changed_releases_;
    std::erase_if(entry.view.releases, [&](const KeptRelease& kept) {
        try {
            channel::read_package(*kept.package, root, kMaxReleaseManifestBytes, "it");
            return false;
        } catch (const Error&) {
            changed.emplace(entry.view.name, kept.name.digest);
            return true;
        }
    });
}

bool ChannelTable::merge(const ChannelRecord& record, const std::vector<ReleaseRecord>& releases) {
    // What a restored table would say of it.
    ChannelTable theirs;
    theirs.restore(record);
    const ChannelView view = theirs.all().front();
    if (!find(view.name)) {
        restore(record);
        for (const ReleaseRecord& release : releases) restore(release);
        const Lock lock(mutex_);
        touch(view.name);
        return true;
    }
    bool news = false;
    const auto note = [&news](const ChannelAnswer& answer) { news |= answer.outcome == Outcome::kTaken; };
    for (const auto& root : view.earlier_roots) note(put_root(*root));
    note(put_root(record.root));
    // When it was published nothing had expired. What has since is for the followers to say.
    channel::UnixSeconds published_at = 0;
    for (const ReleaseRecord& release : releases) {
        note(offer(view.name, release.package, release.published_at));
        if (view.package && release.digest == channel::view(view.releases.back().name.digest))
            published_at = release.published_at;
    }
    if (view.package) note(publish(view.name, record.publication, published_at));
    note(record_change(view.name, record.change));
    const Lock lock(mutex_);
    const auto here = entries_.find(view.name);
    if (here == entries_.end()) return false;
    ChannelView& ours = here->second.view;
    const channel::UsedNumbers before = ours.used;
    ours.used.add(view.used.release, view.used.sequence);
    if (ours.used != before) changed_.insert(view.name);
    const bool newer_root = ours.root_version > view.root_version;
    const bool newer_head = ours.package && (!view.package || ours.sequence > view.sequence);
    if (newer_root || newer_head) touch(view.name);
    if (ours.change && view.change && ours.change->is_later_than(*view.change)) changed_.insert(view.name);
    return news;
}

void ChannelTable::touch(const std::string& name) {
    changed_.insert(name);
    for (const KeptRelease& release : entries_.at(name).view.releases)
        changed_releases_.emplace(name, release.name.digest);
}

void ChannelTable::touch_all() {
    const Lock lock(mutex_);
    for (const auto& [name, entry] : entries_) touch(name);
}

void ChannelTable::take_changes(Changes& changes) {
    const Lock lock(mutex_);
    for (const auto& changed : std::exchange(changed_releases_, {})) {
        const std::string& name = changed.first;
        const channel::Sha256& digest = changed.second;
        const auto found = entries_.find(name);
        if (found == entries_.end()) continue;
        const std::vector<KeptRelease>& releases = found->second.view.releases;
        const auto kept = std::find_if(releases.begin(), releases.end(),
                                       [&](const KeptRelease& one) { return one.name.digest == digest; });
        ReleaseRecord record{name, std::string(channel::view(digest)), 0, {}};
        if (kept == releases.end()) {
            changes.removed_releases.push_back(std::move(record));
            continue;
        }
        record.published_at = kept->published_at;
        record.package = *kept->package;
        changes.releases.push_back(std::move(record));
    }
    for (const std::string& name : std::exchange(changed_, {})) {
        const auto found = entries_.find(name);
        if (found == entries_.end()) {
            changes.removed_channels.push_back(name);
            continue;
        }
        const ChannelView& view = found->second.view;
        changes.channels.push_back({name, *view.root, view.publication(), found->second.ratchet,
                                    write_files(view.earlier_roots), view.used.release, view.used.sequence,
                                    view.change ? view.change->bytes : std::string()});
    }
}

void ChannelTable::restore(const ChannelRecord& record) {
    Entry entry;
    entry.root = channel::read_signed_root(record.root, fmt::format("channel '{}'", record.name));
    entry.view.name = entry.root.root.name;
    entry.view.root = shared_bytes(record.root);
    entry.view.earlier_roots = read_files(record.earlier, fmt::format("channel '{}'", record.name));
    entry.view.root_version = entry.root.root.version;
    entry.view.host_rules = std::make_shared<const std::vector<channel::HostRule>>(entry.root.root.hosts);
    entry.view.root_expires = entry.root.root.expires;
    entry.view.head_lifetime = entry.root.root.lifetime;
    entry.ratchet = record.ratchet;
    entry.view.sequence =
        channel::Ratchet(entry.root.root, entry.ratchet, fmt::format("channel '{}'", record.name)).highest();
    entry.view.used.add(record.highest_release, record.highest_sequence);
    entry.view.used.add(0, entry.view.sequence);
    if (!record.publication.empty()) {
        const auto publication = channel::read_publication(record.publication, entry.root.root,
                                                           kMaxReleaseManifestBytes, record.name);
        entry.view.show(publication);
        entry.view.releases.push_back(kept_release(publication.release, entry.view.package, 0));
        if (const auto change = channel::read_change(record.change, entry.root.root))
            entry.view.record(*change, record.change);
    }
    const Lock lock(mutex_);
    entries_.insert_or_assign(entry.view.name, std::move(entry));
}

void ChannelTable::restore(const ReleaseRecord& record) {
    const Lock lock(mutex_);
    const auto found = entries_.find(record.channel);
    if (found == entries_.end()) return;  // its channel is damaged, and told
    const channel::Package package =
        channel::read_package(record.package, found->second.root.root, kMaxReleaseManifestBytes,
                              fmt::format("a release of '{}'", record.channel));
    std::vector<KeptRelease>& releases = found->second.view.releases;
    const auto& current = found->second.view.package;
    auto bytes = current && *current == record.package ? current : shared_bytes(record.package);
    KeptRelease release = kept_release(package.release, std::move(bytes), record.published_at);
    found->second.view.used.add(release.name.number, 0);
    // The current one is there already, and last, though it may be an older one again.
    if (!found->second.view.package)
        releases.push_back(std::move(release));
    else if (releases.back().name == release.name)
        releases.back() = std::move(release);
    else
        releases.insert(releases.end() - 1, std::move(release));
}

}  // namespace shoal::tracker
