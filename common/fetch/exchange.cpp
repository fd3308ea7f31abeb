#include "common/fetch/exchange.hpp"

#include <algorithm>
#include <charconv>
#include <string_view>
#include <utility>

#include "common/base/error.hpp"

namespace shoal::fetch {
namespace {

std::string trimmed(std::string_view text) {
    const auto begin = text.find_first_not_of(" \t\r\n");
    if (begin == std::string_view::npos) return {};
    return std::string(text.substr(begin, text.find_last_not_of(" \t\r\n") + 1 - begin));
}

void take_field(HttpHead& head, std::string_view line) {
    const auto colon = line.find(':');
    if (colon == std::string_view::npos) return;
    const std::string name(line.substr(0, colon));
    const std::string value = trimmed(line.substr(colon + 1));
    const auto is = [&](const char* known) { return curl_strequal(name.c_str(), known) != 0; };
    if (is("Content-Length")) {
        std::uint64_t length = 0;
        const auto end = value.data() + value.size();
        if (const auto read = std::from_chars(value.data(), end, length); read.ptr == end)
            head.length = length;
    } else if (is("ETag")) {
        head.etag = value;
    } else if (is("Last-Modified")) {
        head.last_modified = value;
    } else if (is("Content-Range")) {
        head.content_range = value;
    } else if (is("Content-Encoding")) {
        head.content_encoding = value;
    } else if (is("Accept-Ranges")) {
        head.accept_ranges = value;
    }
}

ExitCode code_of(CURLcode result) {
    switch (result) {
        case CURLE_URL_MALFORMAT:
        case CURLE_UNSUPPORTED_PROTOCOL:
            return ExitCode::kUsage;
        case CURLE_COULDNT_CONNECT:
        case CURLE_COULDNT_RESOLVE_HOST:
        case CURLE_COULDNT_RESOLVE_PROXY:
        case CURLE_OPERATION_TIMEDOUT:
        case CURLE_RECV_ERROR:
        case CURLE_SEND_ERROR:
        case CURLE_PARTIAL_FILE:
        case CURLE_GOT_NOTHING:
            return ExitCode::kNoPeer;
        default:
            return ExitCode::kFailed;
    }
}

}  // namespace

Exchange::Exchange(HttpRequest request, HttpSink sink)
    : request_(std::move(request)), sink_(std::move(sink)), curl_(open_curl(request_.url, request_.route)) {
    for (const std::string& header : request_.headers) add_header(header);
    // Otherwise libcurl asks first whether a large body may come, and waits a second for the answer.
    if (request_.method != "GET") add_header("Expect:");
    const auto set = [this](CURLoption option, auto value) { curl_easy_setopt(curl_.get(), option, value); };
    set(CURLOPT_HTTPHEADER, headers_.get());
    if (request_.method != "GET") {
        set(CURLOPT_CUSTOMREQUEST, request_.method.c_str());
        set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request_.body.size()));
        set(CURLOPT_POSTFIELDS, request_.body.data());
    }
    if (!request_.sigv4.empty()) {
        set(CURLOPT_AWS_SIGV4, request_.sigv4.c_str());
        set(CURLOPT_USERPWD, request_.credentials.c_str());
    }
    if (!request_.source.empty()) set(CURLOPT_INTERFACE, ("host!" + request_.source).c_str());
    // While there is a limit libcurl looks at the speed of each connection once a second, and then at all
    // others.
    if (request_.may_be_silent) set(CURLOPT_LOW_SPEED_LIMIT, 0L);
    set(CURLOPT_FOLLOWLOCATION, request_.redirects ? 1L : 0L);
    if (request_.timeout.count() > 0) set(CURLOPT_TIMEOUT_MS, static_cast<long>(request_.timeout.count()));
    set(CURLOPT_ERRORBUFFER, detail_.data());
    set(CURLOPT_HEADERFUNCTION, &Exchange::take_header);
    set(CURLOPT_HEADERDATA, this);
    set(CURLOPT_WRITEFUNCTION, &Exchange::take_body);
    set(CURLOPT_WRITEDATA, this);
    if (!sink_.stopped) return;
    set(CURLOPT_NOPROGRESS, 0L);
    set(CURLOPT_XFERINFOFUNCTION, &Exchange::check_stop);
    set(CURLOPT_XFERINFODATA, this);
}

void Exchange::add_header(const std::string& header) {
    headers_.reset(curl_slist_append(headers_.release(), header.c_str()));
}

bool Exchange::give_head() {
    if (head_given_) return true;
    head_given_ = true;
    head_.url = last_url(curl_.get(), request_.url);
    constexpr long kFirstError = 400;
    if (head_.status >= kFirstError && !proxy_in_use(request_.route, head_.url).empty())
        head_.reason = with_proxy_note(head_.reason, request_.route, head_.url);
    enough_ = sink_.head && !sink_.head(head_);
    return !enough_;
}

std::size_t Exchange::take_header(const char* data, std::size_t, std::size_t size, void* self) {
    HttpHead& head = static_cast<Exchange*>(self)->head_;
    const std::string_view line(data, size);
    if (line.starts_with("HTTP/")) {  // another answer: what redirected is forgotten
        head = {};
        head.reason = trimmed(line.substr(std::min(line.size(), line.find(' '))));
        std::from_chars(head.reason.data(), head.reason.data() + head.reason.size(), head.status);
    } else {
        take_field(head, line);
    }
    return size;
}

std::size_t Exchange::take_body(const char* data, std::size_t, std::size_t size, void* self) {
    auto& exchange = *static_cast<Exchange*>(self);
    try {
        if (!exchange.give_head()) return 0;  // anything but `size` ends the transfer
        if (exchange.sink_.body && !exchange.sink_.body({data, size})) exchange.enough_ = true;
    } catch (...) {
        exchange.failed_ = std::current_exception();
        return 0;
    }
    return exchange.enough_ ? 0 : size;
}

int Exchange::check_stop(void* self, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
    return static_cast<Exchange*>(self)->sink_.stopped() ? 1 : 0;
}

HttpHead Exchange::finish(CURLcode result) {
    if (failed_) std::rethrow_exception(failed_);
    if (result == CURLE_ABORTED_BY_CALLBACK) throw Error(ExitCode::kInterrupted, request_.url, "interrupted");
    if (result != CURLE_OK && !enough_) {
        const std::string why = detail_[0] != '\0' ? detail_.data() : curl_easy_strerror(result);
        throw Error(code_of(result), request_.url,
                    with_proxy_note(why, request_.route, last_url(curl_.get(), request_.url)),
                    request_.advice);
    }
    give_head();  // of an answer without a body
    return head_;
}

}  // namespace shoal::fetch
