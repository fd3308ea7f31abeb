#include "sources/remote_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>
#include <vector>

#include "common/net/url.hpp"
#include "common/text/printable.hpp"
#include "common/text/text.hpp"

namespace shoal::sources {
namespace {

constexpr long kOk = 200;
constexpr long kPartialContent = 206;
constexpr long kPreconditionFailed = 412;
constexpr long kNoRange = 416;
constexpr std::size_t kMaxErrorBytes = 4096;
constexpr int kMaxRetries = 5;

/// How long a server asks its clients to wait: by Retry-After, or as a Hugging Face hub by "RateLimit:
/// ...;t=N".
std::chrono::seconds requested_pause(const fetch::HttpHead& head) {
    constexpr unsigned kMaxSeconds = 300;
    auto seconds = parse_number<unsigned>(head.field("retry-after"));
    const std::string limit = head.field("ratelimit");
    if (const auto at = limit.rfind(";t="); !seconds && head.status == 429 && at != std::string::npos)
        seconds = parse_number<unsigned>(limit.substr(at + 3));
    return std::chrono::seconds(std::min(seconds.value_or(0), kMaxSeconds));
}

/// Waits 0.25 s before the first retry, and twice as long before each further one.
class Retries {
  public:
    Retries(const RemoteFile& file, const Stopped& stopped) : file_(file), stopped_(stopped) {}

    /// False at once after `maximum` retries. Throws Error (kInterrupted).
    bool wait(std::chrono::seconds at_least = {}, int maximum = kMaxRetries) {
        if (count_ >= maximum) return false;
        constexpr std::chrono::milliseconds kStep{50};
        for (auto steps = std::max<std::int64_t>(5 << count_++, at_least / kStep); steps > 0; --steps) {
            if (stopped_()) throw Error(ExitCode::kInterrupted, file_.label, "interrupted");
            std::this_thread::sleep_for(kStep);
        }
        return true;
    }
    void reset() { count_ = 0; }

  private:
    const RemoteFile& file_;
    const Stopped& stopped_;
    int count_ = 0;
};

bool is_transient(long status) {
    return status == 408 || status == 429 || (status >= 500 && status != 501 && status != 505);
}

/// Empty where the body is no error document of an object store.
std::string error_code(const std::string& body) {
    constexpr std::string_view kTag = "<Code>";
    const auto code = body.find(kTag);
    const auto end = body.find("</Code>");
    if (code == std::string::npos || end == std::string::npos || end < code) return {};
    return body.substr(code + kTag.size(), end - code - kTag.size());
}

std::string answer_text(const std::string& reason, const std::string& body) {
    const std::string code = error_code(body);
    return printable(code.empty() ? reason : fmt::format("{} ({})", reason, code));
}

std::string advice_for(const RemoteFile& file, long status, const std::string& code) {
    if (is_transient(status)) return "the server still fails after several attempts; try again later";
    if (code == "ExpiredToken" || code == "InvalidToken" || code == "TokenRefreshRequired")
        return "renew the temporary credentials";
    if (code == "PermanentRedirect" || code == "AuthorizationHeaderMalformed")
        return "specify the bucket's region with --s3-region";
    if (code == "NoSuchKey") return "check the URL; a prefix must end with a slash";
    if (code == "RequestTimeTooSkewed") return "correct this machine's clock";
    if (code == "InvalidAccessKeyId" || code == "SignatureDoesNotMatch")
        return "check the access key, and that it belongs to this endpoint and region";
    if ((status == 401 || status == 403) && !file.no_key_advice.empty()) return file.no_key_advice;
    return "check the URL and its access permissions";
}

/// Each thread keeps its connections, so that ranges and small files need no new handshake.
fetch::HttpHead send_reusing_connection(const RemoteFile& file, const fetch::HttpRequest& request,
                                        const fetch::HttpSink& sink) try {
    thread_local fetch::HttpConnection idle;
    fetch::HttpConnection connection = std::exchange(idle, {});  // the sink may send requests too
    fetch::HttpHead head = connection.send(request, sink);
    idle = std::move(connection);
    return head;
} catch (const Error& failure) {
    const std::string_view message = failure.what();
    const std::string url = Error(failure.code(), request.url, {}).what();  // as a message shows it
    if (request.url == without_query(request.url) || !message.starts_with(url + ": ")) throw;
    throw Error(failure.code(), file.label, message.substr(url.size() + 2));
}

/// Returns an empty string if the response is no redirect to an HTTP URL or to an absolute path.
std::string redirect_target(const fetch::HttpHead& head) {
    if (head.status / 100 != 3) return {};
    const std::string location = head.field("location");
    const UrlText from = split_url(head.url).value_or(UrlText{});
    if (location.starts_with("//")) return fmt::format("{}:{}", from.scheme, location);
    if (location.starts_with('/')) return fmt::format("{}{}", from.server, location);
    return fetch::is_http(location) ? location : std::string();
}

/// Makes one attempt, with its redirects; see RemoteFile::authorize.
fetch::HttpHead send_authorized(const RemoteFile& file, const std::vector<std::string>& headers,
                                const fetch::HttpSink& sink) {
    if (file.send) return file.send(headers, sink);
    const auto server = [](const std::string& url) { return split_url(url).value_or(UrlText{}).server; };
    std::string next = file.url;
    for (long redirects = 0;; ++redirects) {
        fetch::HttpRequest request;
        request.url = std::exchange(next, {});
        request.headers = headers;
        if (file.authorize && server(request.url) == server(file.url)) file.authorize(request);
        fetch::HttpSink unless_redirected = sink;
        unless_redirected.head = [&](const fetch::HttpHead& head) {
            if (!request.redirects && redirects < fetch::kMaxRedirects) next = redirect_target(head);
            return next.empty() && (!sink.head || sink.head(head));
        };
        fetch::HttpHead head = send_reusing_connection(file, request, unless_redirected);
        if (next.empty()) return head;
    }
}

/// Returns the last response, whatever its status is. Its body is cut off once it has `max_bytes`.
fetch::HttpAnswer ask(const RemoteFile& file, const std::vector<std::string>& headers, std::size_t max_bytes,
                      const Stopped& stopped) {
    fetch::HttpAnswer answer;
    fetch::HttpSink sink;
    sink.stopped = stopped;
    sink.body = [&](std::string_view bytes) { return answer.body.append(bytes).size() < max_bytes; };
    for (Retries retries(file, stopped);; answer.body.clear()) {
        try {
            answer.head = send_authorized(file, headers, sink);
        } catch (const Error& failure) {
            constexpr int kForConnections = 2;  // fewer: most often the address is wrong
            if (failure.code() == ExitCode::kNoPeer && retries.wait({}, kForConnections)) continue;
            throw;
        }
        if (!is_transient(answer.head.status) || !retries.wait(requested_pause(answer.head))) return answer;
    }
}

/// @return whether more is wanted
bool keep_beginning(std::string& body, std::string_view bytes) {
    body += bytes.substr(0, kMaxErrorBytes);
    return body.size() < kMaxErrorBytes;
}

void require_plain(const RemoteFile& file, const fetch::HttpHead& head) {
    if (file.listed || head.content_encoding.empty() || head.content_encoding == "identity") return;
    throw Error(ExitCode::kFailed, file.label,
                fmt::format("the server uses Content-Encoding {}", printable(head.content_encoding)),
                "a web seed must send the file unchanged, so disable compression on the server");
}

Version version_of_range(const RemoteFile& file, const fetch::HttpHead& head) {
    const auto slash = head.content_range.rfind('/');
    const std::string total = slash == std::string::npos ? "" : head.content_range.substr(slash + 1);
    const auto length = parse_number<std::uint64_t>(total);
    if (!length)
        throw Error(ExitCode::kFailed, file.label, "the server does not report the file's size",
                    "a web seed must send 'Content-Range: bytes 0-0/LENGTH'");
    return {*length, head.etag, head.last_modified};
}

/// Checks the head of an answer with content. @return where in the file its body begins
std::uint64_t check_content(const RemoteFile& file, const Version& expected, const fetch::HttpHead& head,
                            std::uint64_t asked_from) {
    if (file.on_content) file.on_content(head);
    require_plain(file, head);
    if (head.status == kOk) {
        require_same(file, expected, {head.length.value_or(expected.length), head.etag, head.last_modified});
        return 0;
    }
    require_same(file, expected, version_of_range(file, head));
    if (!head.content_range.starts_with(fmt::format("bytes {}-", asked_from)))
        throw Error(
            ExitCode::kFailed, file.label,
            fmt::format("requested the range from byte {}, but the server sent '{}'", asked_from,
                        head.content_range),
            "web seeds need Range requests (BEP 19), so use another server or download the file first");
    return asked_from;
}

}  // namespace

Refused::Refused(const RemoteFile& file, long status, const std::string& reason, const std::string& body)
    : Error(ExitCode::kFailed, file.label, "the server returned " + answer_text(reason, body),
            advice_for(file, status, error_code(body))),
      answer_(answer_text(reason, body)),
      is_final_(!is_transient(status)) {}

Refused::Refused(const RemoteFile& file, const fetch::HttpHead& head, const std::string& body)
    : Refused(file, head.status,
              head.fields.contains("x-error-code")
                  ? fmt::format("{} ({})", head.reason, head.field("x-error-code"))
                  : head.reason,
              body) {}

fetch::HttpAnswer read_document(const RemoteFile& file, const Stopped& stopped) {
    constexpr std::size_t kMaxBytes = 64U << 20;
    fetch::HttpAnswer answer = ask(file, {}, kMaxBytes, stopped);
    if (answer.head.status != kOk) throw Refused(file, answer.head, answer.body);
    if (answer.body.size() >= kMaxBytes)
        throw Error(ExitCode::kFailed, file.label, "the server's response is too large");
    return answer;
}

std::optional<std::string> next_page_query(const fetch::HttpHead& head) {
    const std::string links = head.field("link");
    for (std::string_view link : split_at(links, '<')) {
        std::string_view url = take_until(link, '>');
        take_until(url, '?');
        if (link.find("next") != std::string_view::npos) return std::string(url);
    }
    return std::nullopt;
}

Version look(const RemoteFile& file, const Stopped& stopped) {
    const auto [head, body] = ask(file, {"Range: bytes=0-0"}, kMaxErrorBytes, stopped);
    if (head.status == kNoRange)
        throw Error(ExitCode::kFailed, file.label,
                    "the file is empty, or the server does not support Range requests",
                    "pass the URL of a file with at least one byte");
    if (head.status != kOk && head.status != kPartialContent) throw Refused(file, head, body);
    if (file.on_content) file.on_content(head);
    require_plain(file, head);
    if (head.status == kOk)
        throw Error(
            ExitCode::kFailed, file.label, "the server ignores Range requests and sends the whole file",
            "web seeds need Range requests (BEP 19), so use another server or download the file first");
    return version_of_range(file, head);
}

void require_same(const RemoteFile& file, const Version& before, const Version& now) {
    const auto changed = [&](const std::string& what, const std::string& old, const std::string& other) {
        throw Error(ExitCode::kMismatch, file.label,
                    fmt::format("the file changed while it was read: {} was {} and is now {}", what,
                                printable(old), printable(other)),
                    "try again when nothing is writing to it");
    };
    if (before.length != now.length)
        changed("its length", std::to_string(before.length), std::to_string(now.length));
    if (file.listed && before.etag.empty()) return;
    if (before.etag != now.etag) changed("its ETag", before.etag, now.etag);
    if (!file.listed && before.last_modified != now.last_modified)
        changed("Last-Modified", before.last_modified, now.last_modified);
}

void download(const RemoteFile& file, const Version& expected, std::uint64_t begin, std::uint64_t end,
              const hashing::ByteSink& take, const Stopped& stopped) {
    std::uint64_t received = begin;
    const bool bounded = end < expected.length;
    for (Retries retries(file, stopped);;) {
        std::vector<std::string> headers;
        if (received > 0 || bounded) {
            headers.push_back(
                fmt::format("Range: bytes={}-{}", received, bounded ? std::to_string(end - 1) : ""));
            // A weak ETag matches nothing (RFC 9110, 13.1.1).
            if (expected.etag.starts_with('"')) headers.push_back("If-Match: " + expected.etag);
        }
        std::uint64_t repeated = 0;  // bytes that come again, from a server that has ignored the range
        bool has_content = false;
        bool in_sink = false;  // what is thrown there is no failure of the connection
        std::string body;
        fetch::HttpSink sink;
        sink.stopped = stopped;
        sink.head = [&](const fetch::HttpHead& head) {
            has_content = head.status == kOk || head.status == kPartialContent;
            in_sink = true;
            if (has_content) repeated = received - check_content(file, expected, head, received);
            in_sink = false;
            return true;
        };
        sink.body = [&](std::string_view bytes) {
            if (!has_content) return keep_beginning(body, bytes);
            const std::uint64_t skipped = std::min<std::uint64_t>(repeated, bytes.size());
            repeated -= skipped;
            bytes.remove_prefix(skipped);
            if (bytes.empty()) return true;
            retries.reset();
            // Ending a response early closes its connection.
            const bool excess = bytes.size() > end - received;
            if (bounded) bytes = bytes.substr(0, end - received);
            received += bytes.size();
            in_sink = true;
            take(bytes);
            in_sink = false;
            return !excess;
        };
        fetch::HttpHead head;
        try {
            head = send_authorized(file, headers, sink);
        } catch (const Error& failure) {
            if (in_sink || failure.code() == ExitCode::kInterrupted) throw;
            if (received == end) return;
            if (retries.wait()) continue;
            throw;
        }
        if (has_content && received == end) return;
        if (head.status == kPreconditionFailed || head.status == kNoRange)
            throw Error(ExitCode::kMismatch, file.label, "the file changed while it was read",
                        "try again when nothing is writing to it");
        if ((has_content ? received < end : is_transient(head.status)) && retries.wait(requested_pause(head)))
            continue;
        if (has_content)
            throw Error(ExitCode::kNoPeer, file.label,
                        fmt::format("received only {} of {} bytes", received - begin, end - begin),
                        "try again");
        throw Refused(file, head, body);
    }
}

}  // namespace shoal::sources
