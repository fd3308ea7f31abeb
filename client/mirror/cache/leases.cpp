#include "client/mirror/cache/leases.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <random>

#include "common/text/parse_json.hpp"

namespace shoal::mirror {

std::string random_name() {
    std::random_device random;
    return fmt::format("{:08x}{:08x}{:08x}{:08x}", random(), random(), random(), random());
}

std::optional<bool> grants_lease(std::string_view body) {
    const auto answer = try_parse_json(body);
    if (!answer.contains("granted")) return std::nullopt;
    return answer["granted"] == true;
}

fetch::HttpLoop::Id Leases::send(const char* method, const std::string& key, const Lease& lease) {
    return http_.ask(
        trackers_.at(lease.tracker).api().request(method, fmt::format("leases/{}?holder={}", key, holder_)),
        4096);
}

void Leases::ask_next(const std::string& key, Lease& lease) {
    for (; lease.tracker < trackers_.size(); ++lease.tracker) {
        if (trackers_[lease.tracker].is_down()) continue;
        lease.pending = send("PUT", key, lease);
        return;
    }
    lease.tracker = 0;
    // A holder goes on without the trackers, because its peers depend on it.
    if (lease.answer != LeaseAnswer::kGranted) lease.answer = LeaseAnswer::kUnreachable;
}

void Leases::ask(const std::string& key, std::chrono::steady_clock::time_point now) {
    Lease& lease = leases_[key];
    if (lease.pending != 0 || now < lease.next_request) return;
    lease.next_request = now + std::chrono::seconds(1);
    lease.tracker = 0;
    ask_next(key, lease);
}

LeaseAnswer Leases::answer(const std::string& key) const {
    const auto found = leases_.find(key);
    return found == leases_.end() ? LeaseAnswer::kNone : found->second.answer;
}

void Leases::release(const std::string& key) {
    if (answer(key) == LeaseAnswer::kGranted) send("DELETE", key, leases_.at(key));
    leases_.erase(key);
}

void Leases::take_answers() {
    for (const fetch::HttpLoop::News& news : http_.take())
        for (auto& [key, lease] : leases_)
            if (lease.pending == news.id) take_answer(key, lease, news);
}

void Leases::take_answer(const std::string& key, Lease& lease, const fetch::HttpLoop::News& news) {
    lease.pending = 0;
    if (const auto granted = grants_lease(news.body); granted && !news.error && news.head.status == 200) {
        lease.answer = *granted ? LeaseAnswer::kGranted : LeaseAnswer::kDenied;
        return;
    }
    trackers_.at(lease.tracker++).set_down(news.error ? news.error->what() : news.head.reason);
    ask_next(key, lease);
}

}  // namespace shoal::mirror
