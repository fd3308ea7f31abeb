#include "tracker/channels/package_handout.hpp"

#include <algorithm>
#include <cstdlib>
#include <iterator>

namespace shoal::tracker {
namespace {

constexpr std::size_t kFirstSeeds = 4;
constexpr std::size_t kSmallPackage = 16U << 10;  // a swarm would save little, and take longer
constexpr std::size_t kSmallTotal = 1U << 20;     // the same for the packages of all followers
constexpr std::int64_t kSeedStart = 3;            // seconds that new seeds get to reach the others
constexpr std::int64_t kMaxRound = 60;            // seconds for which slow readers can delay the next round
constexpr std::int64_t kHandoutLifetime = 30;     // seconds; followers seed for twice as long

}  // namespace

void PackageHandout::Handout::note_activity(std::int64_t now) {
    const auto has_ended = [](const auto& response) { return response.expired(); };
    if (std::abs(now - granted_at) < kMaxRound && std::ranges::none_of(responses, has_ended)) active_at = now;
}

bool PackageHandout::Handout::admits(bool stalled, std::int64_t now) {
    note_activity(now);
    if (responses.size() < round_size) return stalled || round_size == kFirstSeeds;
    if (!stalled || std::abs(now - active_at) < kSeedStart) return false;
    responses.clear();
    round_size *= 2;
    return true;
}

PackageHandout::Answer PackageHandout::answer(const KeptRelease& release, const Request& request,
                                              std::int64_t now,
                                              const std::function<std::size_t()>& count_hosts) {
    const std::string& package = *release.package;
    if (package.size() <= kSmallPackage) return {release.package};
    const Lock lock(mutex_);
    auto found = handouts_.find(release.name.digest);
    if (found == handouts_.end()) {
        const std::size_t hosts = count_hosts();
        if (hosts <= kFirstSeeds || hosts * package.size() <= kSmallTotal) return {release.package};
        Handout fresh{channel::PackageTorrent::of(package),
                      channel::PackageTorrent::of(channel::without_chunk_index(package)), kFirstSeeds};
        found = handouts_.emplace(release.name.digest, std::move(fresh)).first;
    }
    Handout& handout = found->second;
    if (!handout.admits(request.stalled, now)) {
        const channel::PackageTorrent& torrent = request.with_index ? handout.whole : handout.without_index;
        return {nullptr, torrent, {torrent}};
    }
    // This pointer has a count of its own, which shows when the response has ended.
    const std::shared_ptr<const std::string> response(&package, [owner = release.package](const auto*) {});
    handout.responses.push_back(response);
    handout.granted_at = handout.active_at = now;
    return {response, std::nullopt, {handout.whole, handout.without_index}};
}

void PackageHandout::expire(std::int64_t now) {
    const Lock lock(mutex_);
    for (auto entry = handouts_.begin(); entry != handouts_.end();) {
        entry->second.note_activity(now);
        const bool idle = std::abs(now - entry->second.active_at) >= kHandoutLifetime;
        entry = idle ? handouts_.erase(entry) : std::next(entry);
    }
}

}  // namespace shoal::tracker
