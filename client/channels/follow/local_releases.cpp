#include "client/channels/follow/local_releases.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "channel/ancestry.hpp"

namespace shoal::daemon {

const LocalRelease* LocalReleases::last_of(const std::function<bool(const LocalRelease&)>& fits) const {
    const LocalRelease* last = nullptr;
    for (const LocalRelease& release : all_)
        if (fits(release) && (last == nullptr || release.used_at > last->used_at)) last = &release;
    return last;
}

const LocalRelease* LocalReleases::find(const channel::ReleaseName& name) const {
    return last_of([&](const LocalRelease& one) { return one.name == name; });
}

LocalRelease* LocalReleases::find(const channel::ReleaseName& name) {
    const auto found =
        std::find_if(all_.begin(), all_.end(), [&](const LocalRelease& one) { return one.name == name; });
    return found == all_.end() ? nullptr : &*found;
}

const LocalRelease* LocalReleases::with_digest(const channel::Sha256& digest) const {
    return last_of([&](const LocalRelease& one) { return one.name.digest == digest; });
}

const LocalRelease* LocalReleases::last_healthy(const channel::ReleaseName& other,
                                                const std::vector<channel::PublicKey>& publishers,
                                                std::int64_t max_number) const {
    const auto may_publish = [&](const std::string& name) {
        return name.empty() ||
               std::any_of(publishers.begin(), publishers.end(),
                           [&](const channel::PublicKey& key) { return channel::key_name(key.id) == name; });
    };
    return last_of([&](const LocalRelease& one) {
        return one.complete && one.healthy && one.used_at != 0 && one.name != other &&
               one.name.number <= max_number && may_publish(one.publisher);
    });
}

bool LocalReleases::shares_folder(const LocalRelease& release) const {
    return std::any_of(all_.begin(), all_.end(), [&](const LocalRelease& one) {
        return one.folder == release.folder && one.name != release.name;
    });
}

LocalRelease& LocalReleases::enter(const channel::ReleaseName& name, const std::string& hash,
                                   const std::function<std::string()>& folder,
                                   const std::vector<std::string>& files) {
    if (LocalRelease* const there = find(name)) return *there;
    LocalRelease fresh;
    if (const LocalRelease* const twin =
            last_of([&](const LocalRelease& one) { return one.hash == hash && one.files == files; })) {
        fresh = *twin;
        fresh.used_at = 0;
        fresh.superseded = false;
    } else {
        fresh.hash = hash;
        fresh.files = files;
        fresh.folder = folder();
    }
    fresh.name = name;
    return add(std::move(fresh));
}

void LocalReleases::remove(const channel::ReleaseName& name) {
    // A copy: the name may be that of the release which goes.
    std::erase_if(all_, [wish = name](const LocalRelease& one) { return one.name == wish; });
}

void LocalReleases::use(LocalRelease& release) {
    std::int64_t last = 0;
    for (const LocalRelease& one : all_) last = std::max(last, one.used_at);
    release.used_at = last + 1;
}

void LocalReleases::doubt(std::string_view folder) {
    for (LocalRelease& one : all_)
        if (one.folder == folder) one.complete = one.adopted = false;
}

std::vector<channel::ReleaseName> LocalReleases::spare(
    std::size_t keep, const LocalRelease* current,
    const std::function<bool(const channel::ReleaseName&)>& wanted) const {
    const bool needs_before = keep > 0 || current == nullptr || !current->healthy;
    const std::set<channel::Sha256> ancestry =
        current == nullptr ? std::set<channel::Sha256>() : channel::ancestry_of(current->name.digest, all_);
    const auto usefulness = [&](const LocalRelease* one) {
        return std::tuple(one->healthy, ancestry.contains(one->name.digest), one->used_at, one->name.number);
    };
    const LocalRelease* before = nullptr;
    for (const LocalRelease& one : all_)
        if (needs_before && &one != current && one.used_at != 0 &&
            (before == nullptr || usefulness(&one) > usefulness(before)))
            before = &one;
    std::vector<const LocalRelease*> others;
    std::vector<channel::ReleaseName> spare;
    for (const LocalRelease& release : all_) {
        if (&release == current || &release == before || wanted(release.name)) continue;
        if (release.complete)
            others.push_back(&release);
        else
            spare.push_back(release.name);
    }
    std::ranges::sort(others, {}, usefulness);
    auto complete = static_cast<std::size_t>(
        std::count_if(all_.begin(), all_.end(), [](const LocalRelease& one) { return one.complete; }));
    for (const LocalRelease* const release : others) {
        if (complete-- <= keep) break;
        spare.push_back(release->name);
    }
    return spare;
}

}  // namespace shoal::daemon
