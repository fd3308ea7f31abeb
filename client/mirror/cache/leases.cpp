#include "client/mirror/cache/leases.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <random>

#include "common/base/log.hpp"
#include "common/net/url.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::mirror {

std::string random_name() {
    std::random_device random;
    return fmt::format("{:08x}{:08x}{:08x}{:08x}", random(), random(), random(), random());
}

Leases::Leases(const std::vector<std::string>& trackers, const fetch::Authorize& authorize)
    : http_(0, authorize) {
    for (const std::string& url : trackers)
        if (fetch::is_http(url)) servers_.emplace_back(split_url(url).value().server);
}

fetch::HttpLoop::Id Leases::send(const char* method, const std::string& key, const Lease& lease) {
    fetch::HttpRequest request;
    request.method = method;
    request.url = fmt::format("{}/api/v1/leases/{}?holder={}", servers_.at(lease.tracker), key, holder_);
    request.route = fetch::Route::kTrackerApi;
    request.redirects = false;
    request.timeout = std::chrono::seconds(3);
    return http_.ask(std::move(request), 4096);
}

void Leases::ask(const std::string& key, std::chrono::steady_clock::time_point now) {
    Lease& lease = leases_[key];
    if (lease.pending != 0 || now < lease.next_request) return;
    lease.next_request = now + std::chrono::seconds(1);
    lease.tracker = 0;
    lease.pending = send("PUT", key, lease);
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
    const auto body = try_parse_json(news.body);
    if (!news.error && news.head.status == 200 && body.contains("granted")) {
        lease.answer = body["granted"] == true ? LeaseAnswer::kGranted : LeaseAnswer::kDenied;
    } else if (lease.tracker + 1 < servers_.size()) {
        ++lease.tracker;
        lease.pending = send("PUT", key, lease);
    } else if (lease.answer != LeaseAnswer::kGranted && lease.answer != LeaseAnswer::kUnreachable) {
        // A holder goes on without the trackers, because its peers depend on it.
        lease.answer = LeaseAnswer::kUnreachable;
        log::warning("no tracker grants leases, so several hosts may download a blob",
                     {{"why", news.error ? news.error->what() : news.head.reason}});
    }
}

}  // namespace shoal::mirror
