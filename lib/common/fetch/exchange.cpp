#include "common/fetch/exchange.hpp"

#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <string_view>
#include <utility>

#include "common/base/error.hpp"
#include "common/base/version.hpp"
#include "common/net/certificate_index.hpp"
#include "common/net/socket_address.hpp"
#include "common/posix/portable_runtime.hpp"
#include "common/text/text.hpp"

namespace shoal::fetch {
namespace {

using Kind = TransferError::Kind;

std::pair<Kind, ExitCode> classify(CURLcode result) {
    switch (result) {
        case CURLE_URL_MALFORMAT:
        case CURLE_UNSUPPORTED_PROTOCOL:
            return {Kind::kOther, ExitCode::kUsage};
        case CURLE_COULDNT_CONNECT:
        case CURLE_COULDNT_RESOLVE_HOST:
        case CURLE_COULDNT_RESOLVE_PROXY:
            return {Kind::kUnreachable, ExitCode::kNoPeer};
        case CURLE_OPERATION_TIMEDOUT:
            return {Kind::kTimeout, ExitCode::kNoPeer};
        case CURLE_RECV_ERROR:
        case CURLE_GOT_NOTHING:
            return {Kind::kClosed, ExitCode::kNoPeer};
        case CURLE_PARTIAL_FILE:
            return {Kind::kTruncated, ExitCode::kNoPeer};
        case CURLE_SEND_ERROR:
            return {Kind::kOther, ExitCode::kNoPeer};
        case CURLE_PEER_FAILED_VERIFICATION:
        case CURLE_SSL_CACERT_BADFILE:
            return {Kind::kCertificate, ExitCode::kFailed};
        case CURLE_TOO_MANY_REDIRECTS:
            return {Kind::kTooManyRedirects, ExitCode::kFailed};
        default:
            return {Kind::kOther, ExitCode::kFailed};
    }
}

const Authorities& authorities_of(const HttpRequest& request) {
    return request.authorities ? *request.authorities : Authorities::of_environment();
}

bool has_default_ca_file(CURL* curl) {
    const char* file = nullptr;
    libcurl().easy_getinfo(curl, CURLINFO_CAINFO, &file);
    return file != nullptr && ::access(file, R_OK) == 0;
}

/// Returns one certificate that the directories make trusted, or an empty string.
std::string any_indexed_certificate(const Authorities& trusted) {
    const std::string directories =
        trusted.directories().empty() ? trusted.system_directory().string() : trusted.directories();
    for (const std::string_view directory : split_at(directories, ':'))
        if (const auto file = indexed_certificate(directory)) return *file;
    return "";
}

/// @param trusted  must outlive the request
void trust(CURL* curl, const Authorities& trusted) {
    if (const std::string& text = trusted.certificates(); !text.empty()) {
        curl_blob blob{const_cast<char*>(text.data()), text.size(), CURL_BLOB_NOCOPY};
        for (const CURLoption option : {CURLOPT_CAINFO_BLOB, CURLOPT_PROXY_CAINFO_BLOB})
            libcurl().easy_setopt(curl, option, &blob);
    } else if (const char* const file = portable_ca_file(); file != nullptr || !has_default_ca_file(curl)) {
        // libcurl does not read the directories if its file is missing, and newer versions cannot be told to
        // use no file.
        const std::string used = file != nullptr ? file : any_indexed_certificate(trusted);
        for (const CURLoption option : {CURLOPT_CAINFO, CURLOPT_PROXY_CAINFO})
            libcurl().easy_setopt(curl, option, used.empty() ? nullptr : used.c_str());
    }
    if (trusted.directories().empty()) return;
    for (const CURLoption option : {CURLOPT_CAPATH, CURLOPT_PROXY_CAPATH})
        libcurl().easy_setopt(curl, option, trusted.directories().c_str());
}

}  // namespace

std::shared_ptr<CURL> open_curl(const std::string& url) {
    static const CURLcode global = libcurl().global_init(CURL_GLOBAL_DEFAULT);
    std::shared_ptr<CURL> curl(libcurl().easy_init(), libcurl().easy_cleanup);
    if (global != CURLE_OK || !curl) throw Error(ExitCode::kFailed, url, "libcurl does not start");
    return curl;
}

Exchange::Exchange(HttpRequest request, HttpSink sink, std::shared_ptr<CURL> curl)
    : request_(std::move(request)), sink_(std::move(sink)), curl_(std::move(curl)) {
    for (const std::string& header : request_.headers) add_header(header);
    // Otherwise libcurl asks first whether a large body may come, and waits a second for the answer.
    if (request_.method != "GET" && !request_.expect_continue) add_header("Expect:");
    const auto set = [this](CURLoption option, auto value) {
        libcurl().easy_setopt(curl_.get(), option, value);
    };
    set(CURLOPT_PROTOCOLS_STR, "http,https");
    set(CURLOPT_REDIR_PROTOCOLS_STR, "http,https");
    // libcurl keeps copies of these texts.
    set(CURLOPT_URL, request_.url.c_str());
    set(CURLOPT_USERAGENT, ("shoal/" + std::string(version())).c_str());
    if (const auto proxy = proxy_setting(request_.route, request_.url)) set(CURLOPT_PROXY, proxy->c_str());
    if (request_.unix_socket.starts_with('@'))
        set(CURLOPT_ABSTRACT_UNIX_SOCKET, request_.unix_socket.c_str() + 1);
    else if (!request_.unix_socket.empty())
        set(CURLOPT_UNIX_SOCKET_PATH, request_.unix_socket.c_str());
    if (request_.compressed) set(CURLOPT_ACCEPT_ENCODING, "");
    trust(curl_.get(), authorities_of(request_));
    if (request_.netrc) set(CURLOPT_NETRC, static_cast<long>(CURL_NETRC_OPTIONAL));
    set(CURLOPT_NOSIGNAL, 1L);
#if LIBCURL_VERSION_NUM >= 0x075700
    // Otherwise a request that times out or is stopped still waits for its name to be resolved.
    set(CURLOPT_QUICK_EXIT, 1L);
#endif
    set(CURLOPT_HTTPHEADER, headers_.get());
    if (request_.method == "HEAD") {
        set(CURLOPT_NOBODY, 1L);
    } else if (request_.method != "GET") {
        set(CURLOPT_CUSTOMREQUEST, request_.method.c_str());
        set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request_.body.size()));
        set(CURLOPT_POSTFIELDS, request_.body.data());
    }
    if (!request_.credentials.empty()) set(CURLOPT_USERPWD, request_.credentials.c_str());
    if (!request_.source.empty()) set(CURLOPT_INTERFACE, ("host!" + request_.source).c_str());
    // While there is a limit libcurl looks at the speed of each connection once a second, and then at all
    // others.
    set(CURLOPT_LOW_SPEED_LIMIT, request_.may_be_silent ? 0L : 1L);
    set(CURLOPT_LOW_SPEED_TIME, static_cast<long>(request_.idle_timeout.count()));
    set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(request_.connect_timeout.count()));
    // A tracker's name may get a new address, and libcurl would keep the old one for a minute.
    if (request_.route != Route::kFile) set(CURLOPT_DNS_CACHE_TIMEOUT, 5L);
    // libcurl would make two system calls for each 16 KiB.
    if (request_.route == Route::kFile && request_.method == "GET") set(CURLOPT_BUFFERSIZE, 256L << 10);
    set(CURLOPT_MAXREDIRS, kMaxRedirects);
    set(CURLOPT_FOLLOWLOCATION, request_.redirects ? 1L : 0L);
    if (request_.timeout.count() > 0) set(CURLOPT_TIMEOUT_MS, static_cast<long>(request_.timeout.count()));
    if (!request_.fleet_authorities.empty()) require_fleet_tracker();
    set(CURLOPT_ERRORBUFFER, detail_.data());
    set(CURLOPT_HEADERFUNCTION, &Exchange::take_header);
    set(CURLOPT_HEADERDATA, this);
    set(CURLOPT_WRITEFUNCTION, &Exchange::take_body);
    set(CURLOPT_WRITEDATA, this);
    if (sink_.may_connect) {
        set(CURLOPT_OPENSOCKETFUNCTION, &Exchange::open_socket);
        set(CURLOPT_OPENSOCKETDATA, this);
    }
    if (sink_.check_local_server) {
        set(CURLOPT_SOCKOPTFUNCTION, &Exchange::note_socket);
        set(CURLOPT_SOCKOPTDATA, this);
        set(CURLOPT_PREREQFUNCTION, &Exchange::check_server);
        set(CURLOPT_PREREQDATA, this);
    }
    if (!sink_.stopped) return;
    set(CURLOPT_NOPROGRESS, 0L);
    set(CURLOPT_XFERINFOFUNCTION, &Exchange::check_stop);
    set(CURLOPT_XFERINFODATA, this);
}

void Exchange::require_fleet_tracker() {
    const auto set = [this](CURLoption option, auto value) {
        libcurl().easy_setopt(curl_.get(), option, value);
    };
    set(CURLOPT_URL, fleet_tls::over_tls(request_.url).c_str());
    set(CURLOPT_FOLLOWLOCATION, 0L);
    curl_blob blob{request_.fleet_authorities.data(), request_.fleet_authorities.size(), CURL_BLOB_NOCOPY};
    set(CURLOPT_CAINFO_BLOB, &blob);
    set(CURLOPT_CAINFO, nullptr);
    set(CURLOPT_CAPATH, nullptr);
    // These authorities certify only the tracker, which may not know every name by which hosts reach it.
    set(CURLOPT_SSL_VERIFYHOST, 0L);
    set(CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_3));
    // libcurl shows in no other way who has answered a handshake that failed.
    set(CURLOPT_DEBUGFUNCTION, &Exchange::watch_handshake);
    set(CURLOPT_DEBUGDATA, this);
    set(CURLOPT_VERBOSE, 1L);
}

int Exchange::watch_handshake(CURL*, curl_infotype type, char* data, std::size_t size, void* self) {
    if (type != CURLINFO_SSL_DATA_IN) return 0;
    const std::string_view received(data, size);
    const fleet_tls::Failure*& failure = static_cast<Exchange*>(self)->handshake_failure_;
    if (received.starts_with("HTTP/")) failure = &fleet_tls::kPlainHttp;
    if (received.contains(fleet_tls::kTrackerSubject)) failure = &fleet_tls::kOtherSecret;
    return 0;
}

void Exchange::add_header(const std::string& header) {
    headers_.reset(libcurl().slist_append(headers_.release(), header.c_str()));
}

std::string Exchange::last_url() const {
    if (!request_.fleet_authorities.empty()) return request_.url;
    char* url = nullptr;
    libcurl().easy_getinfo(curl_.get(), CURLINFO_EFFECTIVE_URL, &url);
    return url == nullptr || *url == '\0' ? request_.url : url;
}

bool Exchange::give_head() {
    if (head_given_) return true;
    head_given_ = true;
    head_.url = last_url();
    head_.length = parse_number<std::uint64_t>(head_.field("content-length"));
    head_.etag = head_.field("etag");
    head_.last_modified = head_.field("last-modified");
    head_.content_range = head_.field("content-range");
    head_.content_encoding = head_.field("content-encoding");
    if (const auto date = libcurl().getdate(head_.field("date").c_str(), nullptr); date >= 0)
        head_.date = date;
    char* address = nullptr;
    libcurl().easy_getinfo(curl_.get(), CURLINFO_PRIMARY_IP, &address);
    if (address != nullptr) head_.address = IpAddress::parse(address);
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
    } else if (const auto colon = line.find(':'); colon != std::string_view::npos) {
        head.fields[lower_case(line.substr(0, colon))] = trimmed(line.substr(colon + 1));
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

curl_socket_t Exchange::open_socket(void* self, curlsocktype, curl_sockaddr* to) {
    std::array<char, NI_MAXHOST> text{};
    ::getnameinfo(&to->addr, to->addrlen, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST);
    const std::string_view host = text.data();
    const auto address = IpAddress::parse(host.substr(0, host.find('%')));  // without an IPv6 zone
    if (!address || !static_cast<Exchange*>(self)->sink_.may_connect(*address)) return CURL_SOCKET_BAD;
    return ::socket(to->family, to->socktype | SOCK_CLOEXEC, to->protocol);
}

int Exchange::note_socket(void* self, curl_socket_t socket, curlsocktype) {
    static_cast<Exchange*>(self)->new_sockets_.push_back(socket);
    return CURL_SOCKOPT_OK;
}

int Exchange::check_server(void* self, char* address, char*, int, int local_port) {
    auto& exchange = *static_cast<Exchange*>(self);
    const std::vector<curl_socket_t> sockets = std::exchange(exchange.new_sockets_, {});
    const bool is_unix = !exchange.request_.unix_socket.empty();
    const auto server = IpAddress::parse(address);
    const bool is_local = is_unix || (server && (server->is_loopback() || server->is_unspecified()));
    if (sockets.empty() || !is_local) return CURL_PREREQFUNC_OK;
    const auto used = std::ranges::find_if(sockets, [&](curl_socket_t socket) {
        return is_unix || local_endpoint(socket).value_or(Endpoint()).port == local_port;
    });
    try {
        exchange.sink_.check_local_server(used == sockets.end() ? CURL_SOCKET_BAD : *used);
        return CURL_PREREQFUNC_OK;
    } catch (...) {
        exchange.failed_ = std::current_exception();
        return CURL_PREREQFUNC_ABORT;
    }
}

HttpHead Exchange::finish(CURLcode result) {
    if (failed_) std::rethrow_exception(failed_);
    if (result == CURLE_ABORTED_BY_CALLBACK) throw Error(ExitCode::kInterrupted, request_.url, "interrupted");
    if (result != CURLE_OK && !enough_) {
        std::string why = detail_[0] != '\0' ? detail_.data() : libcurl().easy_strerror(result);
        auto [kind, code] = classify(result);
        std::string advice =
            kind == Kind::kCertificate ? authorities_of(request_).advice(why) : request_.advice;
        if (!request_.fleet_authorities.empty() &&
            (kind == Kind::kCertificate || result == CURLE_SSL_CONNECT_ERROR)) {
            const fleet_tls::Failure& known = handshake_failure_ != nullptr ? *handshake_failure_
                                              : kind == Kind::kCertificate  ? fleet_tls::kOtherCertificate
                                                                            : fleet_tls::kNoTls;
            why = known.cause;
            advice = known.advice;
            code = &known == &fleet_tls::kOtherSecret ? ExitCode::kUsage : ExitCode::kNoPeer;
        }
        TransferError failure(code, request_.url, with_proxy_note(why, request_.route, last_url()), advice);
        failure.kind = kind;
        if (advice != request_.advice) failure.handshake_advice = advice;
        failure.summary = libcurl().easy_strerror(result);
        failure.detail = why;
        failure.url = last_url();
        throw TransferError(failure);
    }
    give_head();  // of an answer without a body
    return head_;
}

}  // namespace shoal::fetch
