#include "client/daemon/torrents/torrent_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/error.hpp"
#include "common/text/text.hpp"

namespace shoal::daemon {
namespace {

constexpr std::size_t kHashDigits = 40;  // as the protocol names a torrent: v2's is cut to the length of v1's

}  // namespace

Torrent& TorrentTable::insert(std::unique_ptr<Torrent> torrent) {
    const TorrentNumber number = torrent->number();
    place_changed(*torrent);
    return *(torrents_[number] = std::move(torrent));
}

void TorrentTable::erase(const Torrent& torrent) {
    for (const std::string& hash : torrent.hashes) {
        const auto [first, end] = by_hash_.equal_range(hash);
        by_hash_.erase(
            std::find_if(first, end, [&](const auto& one) { return one.second == torrent.number(); }));
    }
    places_.erase(torrent.number());
    torrents_.erase(torrent.number());
}

void TorrentTable::name_hashes(Torrent& torrent, const std::vector<std::string>& hashes) {
    for (const std::string& hash : hashes) {
        const std::string key = hash.substr(0, kHashDigits);
        if (key.empty() || std::ranges::count(torrent.hashes, key) > 0) continue;
        for (const Torrent* const other : copies_of(key))
            if (other->record.role == torrent.record.role && other->record.role != TorrentRole::kRelease)
                throw Error(ExitCode::kFailed, torrent.record.name,
                            fmt::format("is the same torrent as number {}", other->number()),
                            "remove one of them");
        by_hash_.emplace(key, torrent.number());
        torrent.hashes.push_back(key);
    }
}

void TorrentTable::place_changed(const Torrent& torrent) {
    places_.put(torrent.number(), torrent.record.folder, torrent.record.name);
}

std::vector<Torrent*> TorrentTable::near(const Torrent& torrent) const {
    std::vector<Torrent*> others;
    for (const TorrentNumber number : places_.near(torrent.record.folder, torrent.record.name))
        if (number != torrent.number()) others.push_back(torrents_.at(number).get());
    return others;
}

Torrent* TorrentTable::find(TorrentNumber number) {
    const auto found = torrents_.find(number);
    return found == torrents_.end() ? nullptr : found->second.get();
}

const Torrent& TorrentTable::at(TorrentNumber number) const {
    const auto found = torrents_.find(number);
    if (found == torrents_.end())
        throw Error(ExitCode::kFailed, "torrent " + std::to_string(number),
                    "there is no torrent with this ID");
    return *found->second;
}

Torrent& TorrentTable::at(TorrentNumber number) {
    return const_cast<Torrent&>(std::as_const(*this).at(number));
}

std::vector<Torrent*> TorrentTable::copies_of(std::string_view hash) const {
    std::vector<Torrent*> copies;
    for (auto [one, end] = by_hash_.equal_range(lower_case(hash.substr(0, kHashDigits))); one != end; ++one)
        copies.push_back(torrents_.at(one->second).get());
    std::ranges::sort(copies, {}, [](const Torrent* copy) {
        return std::pair(copy->record.role == TorrentRole::kRelease, copy->number());
    });
    return copies;
}

std::optional<TorrentNumber> TorrentTable::find_hash(std::string_view hash) const {
    const std::vector<Torrent*> copies = copies_of(hash);
    return copies.empty() ? std::nullopt : std::optional(copies.front()->number());
}

Torrent* TorrentTable::copy_in(std::string_view hash, const std::string& folder) const {
    for (Torrent* const copy : copies_of(hash))
        if (!copy->is_source() && copy->record.folder == folder) return copy;
    return nullptr;
}

Torrent* TorrentTable::other_copy(const Torrent& torrent,
                                  const std::function<bool(const Torrent&)>& fits) const {
    for (const std::string& hash : torrent.hashes)
        for (Torrent* const copy : copies_of(hash))
            if (copy != &torrent && fits(*copy)) return copy;
    return nullptr;
}

Torrent& TorrentTable::next_after(TorrentNumber number) {
    auto next = torrents_.upper_bound(number);
    if (next == torrents_.end()) next = torrents_.begin();
    return *next->second;
}

std::vector<TorrentNumber> TorrentTable::numbers() const {
    std::vector<TorrentNumber> numbers;
    numbers.reserve(torrents_.size());
    for (const auto& [number, torrent] : torrents_) numbers.push_back(number);
    return numbers;
}

std::vector<TorrentNumber> TorrentTable::active_since(std::int64_t time) const {
    std::vector<TorrentNumber> numbers;
    for (const auto& [number, torrent] : torrents_) {
        if (std::max({torrent->record.added_at, torrent->record.active_at, torrent->edited_at}) >= time)
            numbers.push_back(number);
    }
    return numbers;
}

}  // namespace shoal::daemon
