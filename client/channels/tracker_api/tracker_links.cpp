#include "client/channels/tracker_api/tracker_links.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "channel/channel_name.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::client {

namespace {

constexpr std::size_t kMaxMergedBytes = 4 << 20;

fetch::HttpRequest hosts_request(const std::string& server, const std::string& query,
                                 const nlohmann::json& body, std::set<std::string> access_keys) {
    fetch::HttpRequest request = fetch::TrackerApi{server}.request("POST", "hosts" + query);
    request.body = dump_json(body);
    request.headers = {"Content-Type: application/json"};
    access_keys.erase("");
    add_access_keys(request, fmt::format("{}", fmt::join(access_keys, ",")));
    return request;
}

TrackerLinks::News news_for(fetch::HttpRequests::Id id, TrackerLinks::News news, std::string body) {
    news.id = id;
    news.body = std::move(body);
    return news;
}

}  // namespace

TrackerLinks::TrackerLinks(const fetch::Authorize& authorize,
                           std::function<channel::HostReport()> describe_host)
    : describe_host_(std::move(describe_host)),
      direct_{fetch::HttpLoop(0, authorize)},
      limited_{fetch::HttpLoop(1, authorize)} {}

std::string TrackerLinks::access_key(const std::string& channel) const {
    const auto found = access_keys_.find(channel);
    return found == access_keys_.end() ? "" : found->second;
}

bool TrackerLinks::merge(fetch::HttpRequest& request, std::string_view query,
                         std::map<Id, Merged> Link::*into) {
    constexpr std::string_view kChannels = "/api/v1/channels/";
    const std::string url = request.url;
    const std::size_t path = url.find(kChannels);
    if (path == std::string::npos) return false;
    const std::size_t name = path + kChannels.size();
    const std::string channel = url.substr(name, url.find('?', name) - name);
    add_access_keys(request, access_key(channel));
    if (!url.ends_with(query)) return false;
    Link& link = links_[url.substr(0, path)];
    (link.*into)[last_] = {channel, std::move(request)};
    if (into == &Link::listeners) link.has_new_listener = true;
    return true;
}

TrackerLinks::Id TrackerLinks::ask(fetch::HttpRequest request, std::size_t most) {
    ++last_;
    if (!merge(request, "?host", &Link::reports))
        limited_.callers[limited_.http.ask(std::move(request), most)] = last_;
    return last_;
}

TrackerLinks::Id TrackerLinks::listen(fetch::HttpRequest request) {
    ++last_;
    if (!merge(request, "?events", &Link::listeners))
        direct_.callers[direct_.http.listen(std::move(request))] = last_;
    return last_;
}

void TrackerLinks::cancel(Id id) {
    for (auto& [server, link] : links_) {
        link.listeners.erase(id);
        link.reports.erase(id);
    }
    for (Loop* const loop : {&direct_, &limited_}) {
        std::erase_if(loop->callers, [&](const auto& caller) {
            if (caller.second == id) loop->http.cancel(caller.first);
            return caller.second == id;
        });
    }
}

void TrackerLinks::report_host(const std::string& announce_url) {
    links_[fetch::TrackerApi{announce_url}.server()].report_is_due = true;
}

std::string TrackerLinks::report_failure(const std::vector<std::string>& announce_urls) const {
    std::string failure = announce_urls.empty() ? "it knows no tracker" : "no tracker has answered yet";
    for (const std::string& url : announce_urls) {
        const auto link = links_.find(fetch::TrackerApi{url}.server());
        if (link != links_.end()) failure = link->second.failure.value_or(failure);
        if (failure.empty()) break;
    }
    return failure;
}

void TrackerLinks::forget_answers() {
    for (auto& [server, link] : links_) link.failure.reset();
}

void TrackerLinks::flush() {
    for (auto& [server, link] : links_) {
        const bool needs_stream = !link.listeners.empty() || !labels_.empty();
        if (std::exchange(link.has_new_listener, false) || !needs_stream ||
            (link.stream == 0 && link.report_is_due))
            open_stream(server, link);
        if (link.request == 0 && (link.report_is_due || !link.reports.empty())) send_reports(server, link);
    }
}

void TrackerLinks::open_stream(const std::string& server, Link& link) {
    if (link.stream != 0) direct_.http.cancel(std::exchange(link.stream, 0));
    link.events.clear();
    std::vector<std::string> names;
    std::set<std::string> keys;
    for (const auto& [id, one] : link.listeners) {
        names.push_back(one.channel);
        keys.insert(access_key(one.channel));
    }
    if (!names.empty() || !labels_.empty())
        link.stream = direct_.http.listen(hosts_request(server, "?events", names, keys));
}

void TrackerLinks::send_reports(const std::string& server, Link& link) {
    constexpr std::size_t kMaxReports = 100;  // well within a tracker's limit for a body
    nlohmann::json body = try_parse_json(channel::write_report(describe_host_()));
    std::set<std::string> keys;
    for (const auto& [id, one] : link.reports) {
        if (link.batch.size() == kMaxReports) break;
        link.batch.push_back(id);
        keys.insert(access_key(one.channel));
        body["reports"].push_back({{"channel", one.channel}, {"body", one.request.body}});
    }
    fetch::HttpRequest request = hosts_request(server, "", body, keys);
    request.timeout = std::chrono::seconds(10);
    link.request = direct_.http.ask(std::move(request), kMaxMergedBytes);
    link.report_is_due = false;
}

std::vector<TrackerLinks::News> TrackerLinks::take() {
    std::vector<News> all;
    for (Loop* const loop : {&direct_, &limited_}) {
        for (News& news : loop->http.take()) {
            if (const auto caller = loop->callers.find(news.id); caller != loop->callers.end()) {
                news.id = caller->second;
                if (news.over) loop->callers.erase(caller);
                all.push_back(std::move(news));
                continue;
            }
            for (auto& [server, link] : links_) {
                if (loop == &direct_ && news.id == link.stream) take_events(link, news, all);
                if (loop == &direct_ && news.id == link.request) take_answers(server, link, news, all);
            }
        }
    }
    return all;
}

void TrackerLinks::take_events(Link& link, const News& news, std::vector<News>& all) {
    constexpr std::string_view kBegin = "event: heads\ndata: ";
    link.events += news.body;
    for (std::size_t end = 0; (end = link.events.find("\n\n")) != std::string::npos;
         link.events.erase(0, end + 2)) {
        if (constexpr std::string_view kLabels = "event: labels\ndata: "; link.events.starts_with(kLabels))
            for (const nlohmann::json& label :
                 try_parse_json(link.events.substr(kLabels.size(), end - kLabels.size())))
                link.report_is_due |=
                    label.is_string() && std::ranges::contains(labels_, label.get<std::string>());
        if (!link.events.starts_with(kBegin)) continue;
        const nlohmann::json heads =
            try_parse_json(std::string_view(link.events).substr(kBegin.size(), end - kBegin.size()));
        std::erase_if(link.listeners, [&](const auto& listener) {
            const auto head = heads.find(listener.second.channel);
            if (head == heads.end()) return false;
            News& own = all.emplace_back(
                news_for(listener.first, {}, "event: head\ndata: " + dump_json(*head) + "\n\n"));
            if (!head->is_null()) return false;
            own.head.status = 404;
            own.head.reason = "404 Not Found";
            return own.over = true;
        });
    }
    if (link.events.size() > kMaxMergedBytes) link.events.clear();
    if (!news.over) return;
    link.stream = 0;
    for (const auto& [id, one] : std::exchange(link.listeners, {})) all.push_back(news_for(id, news, {}));
}

void TrackerLinks::take_answers(const std::string& server, Link& link, const News& news,
                                std::vector<News>& all) {
    link.request = 0;
    const bool is_accepted = !news.error && news.head.status == 200;
    // A report that is due may have been asked for after this one was sent.
    if (!is_accepted || !link.report_is_due)
        link.failure = is_accepted  ? version_problem(news.head)
                       : news.error ? news.error->what()
                                    : "the tracker answers " + news.head.reason;
    const std::vector<Id> batch = std::exchange(link.batch, {});
    const nlohmann::json body = try_parse_json(news.body);
    if (is_accepted && body.contains("assigned")) {
        std::vector<std::string>& names = assigned_[server] = {};
        for (const nlohmann::json& name : body["assigned"])
            if (name.is_string() && channel::name_problem(name.get<std::string>()).empty())
                names.push_back(name);
    }
    for (std::size_t at = 0; at < batch.size(); ++at) {
        if (link.reports.erase(batch[at]) == 0) continue;
        News& own = all.emplace_back(news_for(batch[at], news, {}));
        if (!is_accepted) continue;
        try {
            body.at("answers").at(at).at("body").get_to(own.body);
            body.at("answers").at(at).at("status").get_to(own.head.status);
        } catch (const nlohmann::json::exception&) {
            own.error = Error(ExitCode::kFailed, "the tracker", "its answer to a report is malformed");
        }
    }
}

}  // namespace shoal::client
