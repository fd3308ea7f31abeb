#include "sources/remote_request.hpp"

#include <fmt/format.h>

#include <utility>

#include "common/net/url.hpp"

namespace shoal::sources {
namespace {

/// Google's and Cloudflare's stores decompress an object that has Content-Encoding, and ignore its ranges.
bool seems_decompressed(const fetch::HttpHead& head) {
    return head.status == 200 && head.content_encoding.empty() && !is_partial(head) &&
           (!head.length || head.field("x-goog-stored-content-encoding") == "gzip");
}

/// Each thread keeps its connections, so that ranges and small files need no new handshake.
thread_local fetch::HttpConnection idle_connection;

}  // namespace

RemoteRequest::RemoteRequest(const RemoteFile& file, Kind kind, Reader& reader, const Stopped& stopped)
    : file_(file), kind_(kind), reader_(reader), stopped_(stopped) {}

fetch::HttpHead RemoteRequest::run() {
    RequestGate own_gate(false);
    for (;;) {
        RequestGate::Attempt attempt(file_.gate ? *file_.gate : own_gate, file_.label, stopped_);
        if (file_.renew) file_.renew(stopped_);
        std::string url = file_.redirect && uses_redirect_ ? file_.redirect->target() : "";
        if (url.empty()) url = file_.url;
        fetch::HttpAnswer answer;
        try {
            answer = send(url);
            if (reader_.has_advanced()) attempt.note_content();
            if (has_content_) reader_.require_complete();
        } catch (const Error& failure) {
            if (in_reader_ || failure.code() == ExitCode::kInterrupted) throw;
            if (reader_.is_complete()) return answer.head;
            if (retries(attempt, failure, !has_content_)) continue;
            throw;
        }
        if (has_content_ || (kind_ == Kind::kHead && !redirect_target(answer.head).empty() &&
                             !is_own(redirect_target(answer.head)))) {
            if (!has_content_) answer.head.url = redirect_target(answer.head);
            return answer.head;
        }
        const Refused refused(file_.label, file_.no_key_advice, answer);
        if (!retries(attempt, refused, url)) throw Refused(refused);
    }
}

bool RemoteRequest::retries(RequestGate::Attempt& attempt, const Error& failure, bool is_outage) const {
    constexpr int kRetriesOfAddress = 2;
    if (reader_.has_advanced()) {
        attempt.note_content();
        return true;
    }
    const bool unreachable = failure.code() == ExitCode::kNoPeer;
    if (kind_ != Kind::kContent)
        return unreachable && attempt.retries({kRetriesOfAddress, true}, failure.what());
    // A handshake or an HTTP/2 stream that an overloaded server ends has the code kFailed.
    return attempt.retries({RetryRule::kMaxRetries, is_outage && unreachable}, failure.what());
}

bool RemoteRequest::retries(RequestGate::Attempt& attempt, const Refused& refused, const std::string& url) {
    if (!refused.is_final())
        return attempt.retries({RetryRule::kMaxRetries, true, refused.requested_pause()}, refused.answer());
    if (url != file_.url) {  // most often its signature has expired
        file_.redirect->set_target({});
        uses_redirect_ = false;
        return true;
    }
    // Some servers answer so to one connection too many.
    return kind_ == Kind::kContent && refused.status() == 403 && attempt.retries({0}, refused.answer());
}

bool RemoteRequest::is_own(const std::string& url) const {
    return split_url(url).value_or(UrlText{}).server == split_url(file_.url).value_or(UrlText{}).server;
}

std::string RemoteRequest::next_url(const fetch::HttpRequest& request, const fetch::HttpHead& head) {
    const bool wants_bytes = kind_ == Kind::kBeginning || kind_ == Kind::kContent;
    if (file_.is_object && wants_bytes && seems_decompressed(head) && !std::exchange(accepts_gzip_, true))
        return request.url;
    const std::string target = request.redirects ? "" : redirect_target(head);
    return kind_ == Kind::kHead && !is_own(target) ? "" : target;
}

fetch::HttpAnswer RemoteRequest::send(std::string url) {
    constexpr std::size_t kMaxErrorBytes = 4096;
    const std::vector<std::string> headers = reader_.headers();
    has_content_ = false;
    fetch::HttpAnswer answer;
    for (long redirects = 0; redirects == 0 || !url.empty(); ++redirects) {
        fetch::HttpRequest request;
        request.url = std::exchange(url, {});
        request.headers = headers;
        request.authorities = file_.authorities;
        request.route = file_.route;
        if (kind_ == Kind::kHead) {
            request.method = "HEAD";
            request.redirects = false;
        }
        if (file_.authorize && is_own(request.url)) file_.authorize(request);
        // It stays unsigned, because servers in front of a store rewrite it.
        if (accepts_gzip_) request.headers.emplace_back("Accept-Encoding: gzip");
        fetch::HttpSink sink;
        sink.stopped = stopped_;
        sink.head = [&](const fetch::HttpHead& head) {
            if (redirects < fetch::kMaxRedirects) url = next_url(request, head);
            if (!url.empty()) return false;
            has_content_ = head.status == 200 || head.status == 206;
            in_reader_ = true;
            if (has_content_ && file_.on_content) file_.on_content(head);
            if (has_content_) reader_.take_head(head);
            in_reader_ = false;
            return true;
        };
        sink.body = [&](std::string_view bytes) {
            if (!has_content_)
                return answer.body.append(bytes.substr(0, kMaxErrorBytes)).size() < kMaxErrorBytes;
            in_reader_ = true;
            const bool wants_more = reader_.take_body(bytes);
            in_reader_ = false;
            return wants_more;
        };
        answer.head = file_.send ? file_.send(headers, sink) : send_reusing_connection(request, sink);
    }
    return answer;
}

void RemoteRequest::close_idle_connections() {
    idle_connection = {};
}

fetch::HttpHead RemoteRequest::send_reusing_connection(const fetch::HttpRequest& request,
                                                       const fetch::HttpSink& sink) const try {
    fetch::HttpConnection connection = std::exchange(idle_connection, {});  // the sink may send requests too
    fetch::HttpHead head = connection.send(request, sink);
    idle_connection = std::move(connection);
    return head;
} catch (const Error& failure) {
    const std::string_view message = failure.what();
    const std::string url = Error(failure.code(), request.url, {}).what();  // as a message shows it
    if (request.url == without_query(request.url) || !message.starts_with(url + ": ")) throw;
    throw Error(failure.code(), file_.label, message.substr(url.size() + 2));
}

}  // namespace shoal::sources
