#include "tracker/web/answer_table.hpp"

#include "common/base/digest.hpp"
#include "common/fleet/fleet.hpp"

namespace shoal::tracker {

bool AnswerTable::offer(const AnswerKey& key, std::int64_t time, std::string_view sha256) {
    const Lock lock(mutex_);
    const auto found = entries_.find(key);
    if (found == entries_.end()) return true;
    Entry& entry = found->second;
    if (time <= entry.answer.time) return false;
    if (sha256 != entry.sha256) return true;
    by_time_.erase({std::exchange(entry.answer.time, time), key});
    by_time_.emplace(time, key);
    return false;
}

void AnswerTable::put(const AnswerKey& key, Answer answer) {
    std::string sha256 = sha256_hex(answer.body);
    const Lock lock(mutex_);
    if (const auto found = entries_.find(key); found != entries_.end()) {
        if (answer.time <= found->second.answer.time) return;
        erase(key);
    }
    bytes_ += kEntryBytes + answer.body.size();
    by_time_.emplace(answer.time, key);
    entries_.emplace(key, Entry{std::move(answer), std::move(sha256)});
    while (bytes_ > max_bytes_) erase(by_time_.begin()->second);
}

std::optional<AnswerTable::Answer> AnswerTable::get(const AnswerKey& key) const {
    const Lock lock(mutex_);
    const auto found = entries_.find(key);
    if (found == entries_.end()) return std::nullopt;
    return found->second.answer;
}

void AnswerTable::erase(AnswerKey key) {
    const auto node = entries_.extract(key);
    bytes_ -= kEntryBytes + node.mapped().answer.body.size();
    by_time_.erase({node.mapped().answer.time, key});
}

}  // namespace shoal::tracker
