#include "client/channels/follow/item_exchange.hpp"

#include <utility>

#include "client/swarm/swarm.hpp"

namespace shoal::daemon {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

// The first time the DHT may know few nodes yet.
constexpr seconds kStoreSoon{20};
constexpr int kSoonTimes = 3;
constexpr minutes kStoreAgain{45};  // nodes forget an item after two hours

constexpr seconds kLookWhereDeaf{15};
constexpr minutes kLookElse{10};  // a tracker may hold a head back

}  // namespace

void ItemExchange::say(const std::string& channel, std::vector<std::string> items, Time now) {
    for (const std::string& item : items) swarm_.put_item(item);
    said_[channel] = {std::move(items), 1, now + kStoreSoon};
    changed_ = true;
}

void ItemExchange::pass_on(const std::string& channel, std::vector<std::string> items) {
    std::vector<std::string>& before = passed_on_[channel];
    if (before == items) return;
    before = std::move(items);
    changed_ = true;
}

void ItemExchange::look(const channel::Root& root, bool deaf, Time now) {
    const auto [looked, first] = looked_.try_emplace(root.name, Looked{now, random_()});
    const std::chrono::duration<double> pause =
        (deaf ? std::chrono::duration<double>(kLookWhereDeaf) : std::chrono::duration<double>(kLookElse)) *
        (0.5 + looked->second.patience / 2);
    if (first || now < looked->second.at + pause) return;
    looked->second = {now, random_()};
    for (const channel::PublicKey& key : root.head_keys)
        swarm_.get_item(std::string(channel::view(key.key)), root.name);
}

void ItemExchange::ask_for_release(const channel::SignedHead& head, const channel::ReleaseName& name) {
    swarm_.get_item(std::string(channel::view(head.key)), std::string(channel::view(name.digest)));
}

void ItemExchange::tick(Time now) {
    for (auto& [channel, said] : said_) {
        if (now < said.again_at) continue;
        said.again_at = ++said.times < kSoonTimes ? now + kStoreSoon : now + kStoreAgain;
        for (const std::string& item : said.items) swarm_.put_item(item);
    }
    if (said_.empty() && passed_on_.empty()) return;
    if (std::vector<TorrentNumber> torrents = engine_.torrents(); torrents != torrents_) {
        torrents_ = std::move(torrents);
        changed_ = true;
    }
    if (std::exchange(changed_, false)) tell_peers();
}

void ItemExchange::tell_peers() {
    std::map<std::string, std::vector<std::string>> items;
    for (const TorrentNumber number : torrents_) {
        const TorrentView torrent = engine_.view(number);
        for (const std::string& label : torrent.settings.labels) {
            std::vector<std::string>& of_torrent = items[torrent.hash];
            if (const auto said = said_.find(label); said != said_.end())
                of_torrent.insert(of_torrent.end(), said->second.items.begin(), said->second.items.end());
            if (const auto passed = passed_on_.find(label); passed != passed_on_.end())
                of_torrent.insert(of_torrent.end(), passed->second.begin(), passed->second.end());
        }
    }
    std::erase_if(items, [](const auto& entry) { return entry.second.empty(); });
    swarm_.tell_peers(items);
}

}  // namespace shoal::daemon
