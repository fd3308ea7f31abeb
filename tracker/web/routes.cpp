#include "tracker/web/routes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "common/net/progress_request.hpp"
#include "tracker/desk/announce_desk.hpp"
#include "tracker/protocol/announce_query.hpp"
#include "tracker/protocol/answer.hpp"
#include "tracker/protocol/query.hpp"
#include "tracker/web/api.hpp"
#include "tracker/web/fleet_gate.hpp"
#include "tracker/web/json_answer.hpp"
#include "tracker/web/page.hpp"

namespace shoal::tracker {
namespace {

constexpr std::size_t kMaxScrapeHashes = 100;  // in one answer
constexpr std::uint32_t kScrapeInterval = 10;  // seconds; a hint to clients

void count(std::atomic<std::uint64_t>& counter) {
    counter.fetch_add(1, std::memory_order_relaxed);
}

void method_not_allowed(http::Response& response) {
    response.status = 405;
    response.headers.emplace_back("Allow", "GET");
    response.body = "only GET is allowed\n";
}

void not_found(http::Response& response) {
    response.status = 404;
    response.body = "not found; a tracker's paths are /announce and /scrape\n";
}

/// Null if the page has no file at that path.
const PageFile* find_page_file(std::string_view path) {
    constexpr std::string_view kDirectory = "/page/";
    const bool is_part = path.starts_with(kDirectory) && !path.ends_with(".html");
    if (path != "/" && !is_part) return nullptr;
    const auto files = page_files();
    const auto file =
        std::ranges::find(files, is_part ? path.substr(kDirectory.size()) : "index.html", &PageFile::name);
    return file == files.end() ? nullptr : &*file;
}

void write_page_file(const PageFile& file, http::Response& response) {
    response.content_type = file.name.ends_with(".js")    ? "text/javascript; charset=utf-8"
                            : file.name.ends_with(".css") ? "text/css; charset=utf-8"
                                                          : "text/html; charset=utf-8";
    response.headers.emplace_back(
        "Content-Security-Policy",
        "default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; img-src data:; "
        "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'");
    response.headers.emplace_back("X-Content-Type-Options", "nosniff");
    // The files of two versions must not be mixed after an upgrade.
    response.headers.emplace_back("Cache-Control", "no-cache");
    response.body = file.content;
}

void write_metrics(const Api& api, http::Response& response) {
    // Each has some 14 samples: more torrents would be more than a scrape should carry.
    constexpr std::size_t kMostTorrents = 1000;
    response.content_type = "text/plain; version=0.0.4; charset=utf-8";
    response.body = metrics_text(api.vitals_with_hosts(), api.registered(kMostTorrents));
}

void write_health(const Vitals& vitals, http::Response& response) {
    // It answers announces in both cases: a load balancer must not take it away for a full disk.
    response.body.clear();
    for (const std::string_view problem : {store_problem(vitals), shared_problem(vitals)}) {
        if (!problem.empty()) response.body += fmt::format("degraded: {}\n", problem);
    }
    if (response.body.empty()) response.body = "ok\n";
}

/// What people and their tools look at: /, /metrics, /healthz and /api/.
void answer_status(Api& api, const http::Request& request, http::Response& response) {
    const std::string_view path = request.path;
    if (Api::owns(path)) return api.handle(request, response);
    const PageFile* const file = find_page_file(path);
    if (file == nullptr && path != "/healthz" && path != "/livez" && path != "/metrics")
        return not_found(response);
    if (!reads(request)) {
        response.status = 405;
        response.headers.emplace_back("Allow", "GET, HEAD");
        response.body = "only GET and HEAD are allowed\n";
    } else if (file != nullptr) {
        write_page_file(*file, response);
    } else if (path == "/livez") {
        response.body = "ok\n";
    } else if (path == "/healthz") {
        write_health(api.vitals(), response);
    } else {
        write_metrics(api, response);
    }
}

}  // namespace

Routes::Routes(AnnounceDesk& desk, Api& api, FleetGate& gate, std::string tracker_id)
    : desk_(desk), api_(api), gate_(gate), tracker_id_(std::move(tracker_id)) {}

void Routes::handle(const http::Request& request, http::Response& response) {
    const TrackerPath path = parse_tracker_path(request.path);
    if (path.what == TrackerPath::What::kOther) {
        if (!gate_.admits(request, response)) return;
        answer_status(api_, request, response);
        return gate_.track_stream(response);
    }
    if (request.method != "GET") return method_not_allowed(response);
    response.content_type = "text/plain";
    thread_local std::vector<std::string_view> forwarded_for;
    forwarded_for.clear();
    request.header_lines("X-Forwarded-For", forwarded_for);
    const Caller caller{request.remote.address, forwarded_for, path.key};
    if (path.what == TrackerPath::What::kAnnounce &&
        request.query.ends_with(progress_request::kQuerySuffix)) {
        const auto interval = desk_.report(caller, parse_progress_report(request.query));
        return interval ? write_report_interval(*interval, response.body)
                        : write_failure(interval.error(), response.body);
    }
    const auto failure = path.what == TrackerPath::What::kAnnounce
                             ? announce(caller, request.query, response.body)
                             : scrape(caller, request.query, response.body);
    if (!failure) return;
    // Clients read a failure reason only from a 200.
    count(counters_.failures);
    counters_.reasons.count(*failure);
    write_failure(*failure, response.body);
}

std::optional<Failure> Routes::announce(const Caller& caller, std::string_view query, std::string& body) {
    const auto start = std::chrono::steady_clock::now();
    const auto parsed = parse_announce(query);
    thread_local AnnounceAnswer answer;
    if (const auto failure = desk_.announce(caller, parsed, answer)) return failure;
    answer.tracker_id = tracker_id_;
    write_announce(answer, std::get<AnnounceRequest>(parsed), body);
    count(counters_.announces);
    counters_.announce_times.count(std::chrono::steady_clock::now() - start);
    return std::nullopt;
}

std::optional<Failure> Routes::scrape(const Caller& caller, std::string_view query, std::string& body) {
    const auto parsed = parse_scrape(query, kMaxScrapeHashes);
    std::vector<SwarmCounts> counts;
    if (const auto failure = desk_.scrape(caller, parsed, counts)) return failure;
    const auto& info_hashes = std::get<ScrapeRequest>(parsed).info_hashes;
    std::vector<std::pair<InfoHash, SwarmCounts>> entries;
    entries.reserve(counts.size());
    for (std::size_t i = 0; i < counts.size(); ++i) entries.emplace_back(info_hashes[i], counts[i]);
    write_scrape(std::move(entries), kScrapeInterval, body);
    count(counters_.scrapes);
    return std::nullopt;
}

}  // namespace shoal::tracker
