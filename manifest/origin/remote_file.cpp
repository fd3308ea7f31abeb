#include "manifest/origin/remote_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <thread>

#include "common/fetch/http_request.hpp"
#include "common/text/printable.hpp"
#include "common/text/text.hpp"

namespace shoal::origin {
namespace {

constexpr long kOk = 200;
constexpr long kPartialContent = 206;
constexpr long kPreconditionFailed = 412;
constexpr long kNoRange = 416;
constexpr std::size_t kMaxErrorBytes = 4096;
constexpr int kMaxRetries = 5;

/// Waits 0.25 s before the first retry, and twice as long before each further one.
class Retries {
  public:
    Retries(const Origin& origin, const std::function<bool()>& stopped)
        : origin_(origin), stopped_(stopped) {}

    /// False at once after `maximum` retries. Throws Error (kInterrupted).
    bool wait(int maximum = kMaxRetries) {
        if (count_ >= maximum) return false;
        constexpr std::chrono::milliseconds kStep{50};
        for (int steps = 5 << count_++; steps > 0; --steps) {
            if (stopped_()) throw Error(ExitCode::kInterrupted, origin_.label, "interrupted");
            std::this_thread::sleep_for(kStep);
        }
        return true;
    }
    void reset() { count_ = 0; }

  private:
    const Origin& origin_;
    const std::function<bool()>& stopped_;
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

std::string advice_for(const Origin& origin, long status, const std::string& code) {
    if (is_transient(status)) return "the server still fails after several attempts; try again later";
    if (code == "ExpiredToken" || code == "InvalidToken" || code == "TokenRefreshRequired")
        return "renew the temporary credentials";
    if (code == "PermanentRedirect" || code == "AuthorizationHeaderMalformed")
        return "specify the bucket's region with --s3-region";
    if (code == "RequestTimeTooSkewed") return "correct this machine's clock";
    if (code == "InvalidAccessKeyId" || code == "SignatureDoesNotMatch")
        return "check the access key, and that it belongs to this endpoint and region";
    if ((status == 401 || status == 403) && !origin.no_key_advice.empty()) return origin.no_key_advice;
    return "check the URL and its access permissions";
}

fetch::HttpRequest request_for(const Origin& origin, Access access) {
    fetch::HttpRequest request;
    request.url = access == Access::kWebSeed ? origin.web_seed : origin.url;
    if (access == Access::kWebSeed || origin.sigv4.empty()) return request;
    const S3Key key = origin.key();
    request.sigv4 = origin.sigv4;
    request.credentials = key.id + ":" + key.secret;
    request.headers.emplace_back("x-amz-content-sha256: UNSIGNED-PAYLOAD");
    if (!key.session_token.empty()) request.headers.push_back("x-amz-security-token: " + key.session_token);
    return request;
}

/// @return whether more is wanted
bool keep_beginning(std::string& body, std::string_view bytes) {
    body += bytes.substr(0, kMaxErrorBytes);
    return body.size() < kMaxErrorBytes;
}

void require_plain(const Origin& origin, const fetch::HttpHead& head) {
    if (head.content_encoding.empty() || head.content_encoding == "identity") return;
    throw Error(ExitCode::kFailed, origin.label,
                fmt::format("the server uses Content-Encoding {}", printable(head.content_encoding)),
                "a web seed must send the file unchanged, so disable compression on the server");
}

Version version_of_range(const Origin& origin, const fetch::HttpHead& head) {
    const auto slash = head.content_range.rfind('/');
    const std::string total = slash == std::string::npos ? "" : head.content_range.substr(slash + 1);
    const auto length = parse_number<std::uint64_t>(total);
    if (!length)
        throw Error(ExitCode::kFailed, origin.label, "the server does not report the file's size",
                    "a web seed must send 'Content-Range: bytes 0-0/LENGTH'");
    return {*length, head.etag, head.last_modified};
}

/// Checks the head of an answer with content. @return where in the file its body begins
std::uint64_t check_content(const Origin& origin, const Version& expected, const fetch::HttpHead& head,
                            std::uint64_t asked_from) {
    require_plain(origin, head);
    if (head.status == kOk) {
        require_same(origin, expected,
                     {head.length.value_or(expected.length), head.etag, head.last_modified});
        return 0;
    }
    require_same(origin, expected, version_of_range(origin, head));
    if (!head.content_range.starts_with(fmt::format("bytes {}-", asked_from)))
        throw Error(
            ExitCode::kFailed, origin.label,
            fmt::format("requested the range from byte {}, but the server sent '{}'", asked_from,
                        head.content_range),
            "web seeds need Range requests (BEP 19), so use another server or download the file first");
    return asked_from;
}

}  // namespace

Refused::Refused(const Origin& origin, long status, const std::string& reason, const std::string& body)
    : Error(ExitCode::kFailed, origin.label, "the server returned " + answer_text(reason, body),
            advice_for(origin, status, error_code(body))),
      answer_(answer_text(reason, body)),
      is_final_(!is_transient(status)) {}

Version look(const Origin& origin, Access access, const std::function<bool()>& stopped) {
    fetch::HttpRequest request = request_for(origin, access);
    request.headers.emplace_back("Range: bytes=0-0");
    std::string body;
    fetch::HttpSink sink;
    sink.stopped = stopped;
    sink.body = [&](std::string_view bytes) { return keep_beginning(body, bytes); };
    fetch::HttpHead head;
    for (Retries retries(origin, stopped);; body.clear()) {
        try {
            head = fetch::send(request, sink);
        } catch (const Error& failure) {
            constexpr int kForConnections = 2;  // fewer: most often the address is wrong
            if (failure.code() == ExitCode::kNoPeer && retries.wait(kForConnections)) continue;
            throw;
        }
        if (!is_transient(head.status) || !retries.wait()) break;
    }
    if (head.status == kNoRange)
        throw Error(ExitCode::kFailed, origin.label,
                    "the file is empty, or the server does not support Range requests",
                    "pass the URL of a file with at least one byte");
    if (head.status != kOk && head.status != kPartialContent)
        throw Refused(origin, head.status, head.reason, body);
    require_plain(origin, head);
    if (head.status == kOk)
        throw Error(
            ExitCode::kFailed, origin.label, "the server ignores Range requests and sends the whole file",
            "web seeds need Range requests (BEP 19), so use another server or download the file first");
    return version_of_range(origin, head);
}

void require_same(const Origin& origin, const Version& before, const Version& now) {
    const auto changed = [&](const std::string& what, const std::string& old, const std::string& other) {
        throw Error(ExitCode::kMismatch, origin.label,
                    fmt::format("the file changed while it was read: {} was {} and is now {}", what,
                                printable(old), printable(other)),
                    "try again when nothing is writing to it");
    };
    if (before.length != now.length)
        changed("its length", std::to_string(before.length), std::to_string(now.length));
    if (before.etag != now.etag) changed("its ETag", before.etag, now.etag);
    if (before.last_modified != now.last_modified)
        changed("Last-Modified", before.last_modified, now.last_modified);
}

void download(const Origin& origin, Access access, const Version& expected,
              const std::function<bool(std::string_view)>& take, const std::function<bool()>& stopped) {
    std::uint64_t received = 0;
    bool wanted = true;
    for (Retries retries(origin, stopped);;) {
        fetch::HttpRequest request = request_for(origin, access);
        if (received > 0) {
            request.headers.push_back(fmt::format("Range: bytes={}-", received));
            // A weak ETag matches nothing (RFC 9110, 13.1.1).
            if (expected.etag.starts_with('"')) request.headers.push_back("If-Match: " + expected.etag);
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
            if (has_content) repeated = received - check_content(origin, expected, head, received);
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
            received += bytes.size();
            in_sink = true;
            wanted = take(bytes);
            in_sink = false;
            return wanted && received <= expected.length;
        };
        fetch::HttpHead head;
        try {
            head = fetch::send(request, sink);
        } catch (const Error& failure) {
            if (in_sink || failure.code() == ExitCode::kInterrupted) throw;
            if (received == expected.length) return;
            if (retries.wait()) continue;
            throw;
        }
        if (!wanted || (has_content && received == expected.length)) return;
        if (head.status == kPreconditionFailed || head.status == kNoRange)
            throw Error(ExitCode::kMismatch, origin.label, "the file changed while it was read",
                        "try again when nothing is writing to it");
        if ((has_content ? received < expected.length : is_transient(head.status)) && retries.wait())
            continue;
        if (has_content)
            throw Error(ExitCode::kNoPeer, origin.label,
                        fmt::format("received only {} of {} bytes", received, expected.length), "try again");
        throw Refused(origin, head.status, head.reason, body);
    }
}

}  // namespace shoal::origin
