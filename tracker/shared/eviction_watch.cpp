#include "tracker/shared/eviction_watch.hpp"

#include <algorithm>

#include "common/base/log.hpp"
#include "common/text/text.hpp"
#include "tracker/shared/redis_master.hpp"

namespace shoal::tracker {

bool EvictionWatch::needs_rewrite(std::string_view info, UnixSeconds now) {
    constexpr UnixSeconds kFirstPause = 10;
    constexpr UnixSeconds kLongestPause = 600;
    const std::string policy(info_field(info, "maxmemory_policy"));
    const bool evicts = !policy.empty() && policy != "noeviction" && info_field(info, "maxmemory") != "0";
    if (evicts && policy != warned_policy_) {
        log::warning("Redis evicts swarms and peers when it is full: set its maxmemory-policy to noeviction",
                     {{"policy", policy}});
        warned_policy_ = policy;
    }
    const std::uint64_t evicted = parse_number<std::uint64_t>(info_field(info, "evicted_keys")).value_or(0);
    if (!evicted_ || evicted < *evicted_) evicted_ = evicted;  // lower after a restart or CONFIG RESETSTAT
    if (now >= rewritten_at_ && now - rewritten_at_ < pause_) return false;
    if (evicted == *evicted_) {
        pause_ = 0;
        return false;
    }
    log::warning("Redis has evicted keys, rewriting all records: give it more memory",
                 {{"keys", std::to_string(evicted - *evicted_)}});
    evicted_ = evicted;
    rewritten_at_ = now;
    pause_ = std::clamp<UnixSeconds>(2 * pause_, kFirstPause, kLongestPause);
    return true;
}

}  // namespace shoal::tracker
