#include "client/mirror/web/upstream_client.hpp"

#include <fmt/format.h>

#include "common/text/percent_encoding.hpp"
#include "sources/remote_file.hpp"

namespace shoal::mirror {

fetch::HttpAnswer UpstreamClient::send(const Exchange& client, const UpstreamRequest& request) {
    constexpr std::size_t kMaxAnswer = 32 << 20;
    constexpr std::size_t kMaxIdle = 16;
    fetch::HttpRequest http;
    http.method = request.method;
    http.url = request.url;
    http.redirects = request.redirects;
    if (request.method == "POST") http.body = client.body;
    if (!request.authorization.empty()) http.headers.push_back("Authorization: " + request.authorization);
    for (const std::string name : {"accept", "content-type"})
        if (const std::string value = client.header(name); !value.empty())
            http.headers.push_back(name + ": " + value);
    fetch::HttpAnswer answer;
    fetch::HttpSink sink;
    sink.stopped = [&] { return client.is_disconnected(); };
    sink.body = [&](std::string_view bytes) {
        if (answer.body.append(bytes).size() > kMaxAnswer)
            throw HttpError(502, "the upstream's answer is too large");
        return true;
    };
    fetch::HttpConnection connection;
    Lock lock(mutex_);
    if (!idle_.empty()) {
        connection = std::move(idle_.back());
        idle_.pop_back();
    }
    lock.unlock();
    answer.head = connection.send(http, sink);
    lock.lock();
    if (idle_.size() < kMaxIdle) idle_.push_back(std::move(connection));
    return answer;
}

fetch::HttpAnswer UpstreamClient::ask(const Exchange& client, const UpstreamRequest& request) {
    if (!request.immutable || !request.authorization.empty() || request.method == "POST")
        return send(client, request);
    const std::string key = request.method + ' ' + request.url;
    try {
        fetch::HttpAnswer answer = send(client, request);
        if (answer.head.status >= 500 || answer.head.status == 429) return recall(key).value_or(answer);
        remember(key, answer);  // also a refusal, so that content that became private stays so
        return answer;
    } catch (const fetch::TransferError&) {
        if (auto earlier = recall(key)) return std::move(*earlier);
        throw;
    }
}

void UpstreamClient::remember(const std::string& key, const fetch::HttpAnswer& answer) {
    constexpr std::size_t kMaxBytes = 16 << 20;
    constexpr std::size_t kHeadBytes = 4096;
    const Lock lock(mutex_);
    if (newer_.insert_or_assign(key, answer).second)
        newer_bytes_ += key.size() + kHeadBytes + answer.body.size();
    if (newer_bytes_ < kMaxBytes) return;
    older_ = std::exchange(newer_, {});
    newer_bytes_ = 0;
}

std::optional<fetch::HttpAnswer> UpstreamClient::recall(const std::string& key) {
    const Lock lock(mutex_);
    if (newer_.contains(key)) return newer_.at(key);
    if (older_.contains(key)) return older_.at(key);
    return std::nullopt;
}

void relay(Exchange& client, const fetch::HttpAnswer& answer) {
    for (const char* name :
         {"content-type", "docker-content-digest", "etag", "oci-filters-applied", "ratelimit", "retry-after",
          "www-authenticate", "x-error-code", "x-error-message", "x-repo-commit"})
        if (const std::string value = answer.head.field(name); !value.empty())
            client.response_headers.emplace(name, value);
    if (const auto next = sources::next_page_query(answer.head)) {
        const std::string space = client.parameter("ns");
        client.response_headers["link"] =
            fmt::format("<{}{}?{}{}>; rel=\"next\"", client.origin(), client.path, *next,
                        space.empty() ? "" : "&ns=" + percent_encoded(space));
    }
    if (client.method == "HEAD") return client.send_head(answer.head.status, answer.head.length);
    client.respond(answer.head.status, answer.body);
}

}  // namespace shoal::mirror
