#include "client/mirror/answers/answer_sharing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <thread>

#include "client/mirror/cache/cache_context.hpp"
#include "common/base/digest.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/text.hpp"

namespace shoal::mirror {
namespace {

constexpr std::size_t kMaxSharedBytes = 1 << 20;  // the tracker's limit for a request

}  // namespace

void AnswerSharing::start() {
    for (TrackerServer& tracker : trackers_)
        start_task(threads_, "mirror answers", [this, &tracker] { supply(tracker); });
}

void AnswerSharing::stop() {
    stopping_ = true;
    notify();
    threads_.join();
}

void AnswerSharing::notify() {
    const Lock lock(mutex_);
    ++changes_;
    changed_.notify_all();
}

std::optional<fetch::HttpAnswer> AnswerSharing::ask(TrackerServer& tracker, fetch::HttpRequest request,
                                                    fetch::HttpConnection& connection) {
    fetch::HttpAnswer answer;
    fetch::HttpSink sink;
    sink.stopped = [this] { return stopping_.load(); };
    sink.body = [&](std::string_view bytes) { return answer.body.append(bytes).size() <= kMaxSharedBytes; };
    try {
        if (authorize_) authorize_(request);
        answer.head = connection.send(request, sink);
    } catch (const Error& failure) {
        if (!stopping_) tracker.set_down(failure.what());
        return std::nullopt;
    }
    if (answer.head.status == 200)
        tracker.set_up();
    else
        tracker.set_down(answer.head.reason);
    if (answer.head.status != 200 || answer.body.size() > kMaxSharedBytes) return std::nullopt;
    return answer;
}

void AnswerSharing::supply(TrackerServer& tracker) {
    constexpr std::chrono::seconds kRestartCheck{10};
    constexpr std::chrono::milliseconds kBatchTime{20};
    Progress progress;
    for (std::uint64_t seen = 0; !stopping_; std::this_thread::sleep_for(kBatchTime)) {
        if (offer_changes(tracker, progress)) continue;
        const auto due = std::chrono::steady_clock::now() + kRestartCheck;
        Lock lock(mutex_);
        while (changes_ == seen && std::chrono::steady_clock::now() < due) {
            changed_.wait_for(lock, std::chrono::seconds(1));
            if (tracker.is_down()) break;
        }
        seen = changes_;
    }
}

bool AnswerSharing::offer_changes(TrackerServer& tracker, Progress& progress) {
    std::int64_t cursor = progress.cursor;
    const std::vector<StoredAnswer> answers = store_.changes(cursor);
    nlohmann::json offers = nlohmann::json::array();
    for (const StoredAnswer& answer : answers)
        if (answer.bytes.size() <= kMaxSharedBytes)
            offers.push_back(
                {{"key", answer.key}, {"time", answer.time}, {"sha256", sha256_hex(answer.bytes)}});
    fetch::HttpRequest request = tracker.api().request("POST", "answers");
    request.body = dump_json(offers);
    const auto reply = ask(tracker, request, progress.connection);
    nlohmann::json result = try_parse_json(reply ? reply->body : "");
    if (!result.is_object() || !result["instance"].is_string()) return false;
    const nlohmann::json& wanted = result["wanted"];
    for (const StoredAnswer& answer : answers) {
        if (!std::ranges::contains(wanted, nlohmann::json(answer.key))) continue;
        request = tracker.api().request("PUT", fmt::format("answers/{}?time={}", answer.key, answer.time));
        request.body = answer.bytes;
        if (!ask(tracker, request, progress.connection)) return false;
    }
    const std::string before = std::exchange(progress.instance, result["instance"].get<std::string>());
    const bool restarted = before != progress.instance && progress.cursor != 0;
    progress.cursor = restarted ? 0 : cursor;
    return restarted || !answers.empty();
}

std::optional<StoredAnswer> AnswerSharing::get(const std::string& key) {
    std::optional<StoredAnswer> newest;
    fetch::HttpConnection connection;
    for (TrackerServer& tracker : trackers_) {
        if (tracker.is_down()) continue;
        auto reply = ask(tracker, tracker.api().request("GET", "answers/" + key), connection);
        if (!reply || reply->body.empty()) continue;
        const auto time = parse_number<std::int64_t>(reply->head.field("shoal-time")).value_or(0);
        if (!newest || time > newest->time) newest = StoredAnswer{key, time, std::move(reply->body)};
    }
    return newest;
}

std::optional<StoredAnswer> AnswerSharing::await(const std::string& key) {
    constexpr std::chrono::seconds kMaxWait{3};
    const auto tracker = std::ranges::find_if_not(trackers_, &TrackerServer::is_down);
    if (tracker == trackers_.end()) return std::nullopt;
    fetch::HttpConnection connection;
    const auto began = std::chrono::steady_clock::now();
    for (std::chrono::milliseconds pause{0}; std::chrono::steady_clock::now() < began + kMaxWait;) {
        auto reply = ask(*tracker, tracker->api().request("GET", "answers/" + key), connection);
        if (!reply) break;
        if (!reply->body.empty()) return StoredAnswer{key, 0, std::move(reply->body)};
        if (pause.count() == 0) {
            // Trackers that share Redis share leases but not answers, so each needs a holder of its own.
            const std::string lease =
                sha1_hex(fmt::format("{} {}", key, reply->head.field("shoal-instance")));
            reply =
                ask(*tracker, tracker->api().request("PUT", "leases/" + lease + "?holder=" + random_name()),
                    connection);
            if (!reply || grants_lease(reply->body).value_or(true)) break;
        }
        pause += std::chrono::milliseconds(20);
        std::this_thread::sleep_for(pause);
    }
    return std::nullopt;
}

}  // namespace shoal::mirror
