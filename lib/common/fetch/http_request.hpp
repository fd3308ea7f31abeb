#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.hpp"
#include "common/fetch/route.hpp"
#include "common/net/authorities.hpp"
#include "common/net/ip_address.hpp"

/// Asks HTTP servers, by libcurl.
namespace shoal::fetch {

inline bool is_http(std::string_view url) {
    return url.starts_with("http://") || url.starts_with("https://");
}

inline constexpr long kMaxRedirects = 5;  ///< as libtorrent

struct HttpRequest {
    std::string method = "GET";
    std::string body;                                     ///< sent along where the method is not GET
    std::string url;                                      ///< http or https
    std::vector<std::string> headers;                     ///< "Name: value", beside the usual ones
    std::string credentials;                              ///< "USER:PASSWORD", for Basic auth
    std::string advice = "check the URL and its server";  ///< where that cannot be reached
    bool redirects = true;                                ///< followed, to http and https only
    std::string source;                                   ///< own address that it comes from; empty: any
    Route route = Route::kFile;                           ///< decides on the proxy
    std::string unix_socket;       ///< a path or "@NAME" to use instead of the URL's host; may be empty
    bool compressed = false;       ///< accepts a compressed answer, and decodes it
    bool expect_continue = false;  ///< lets the server refuse a large body before it is sent
    bool may_be_silent = false;    ///< disables `idle_timeout`
    std::chrono::seconds idle_timeout{20};  ///< while the server sends nothing
    std::chrono::milliseconds connect_timeout = std::chrono::seconds(10);
    std::chrono::milliseconds timeout{0};            ///< for the whole request; zero: none
    bool netrc = false;                              ///< sends the password that ~/.netrc has for the host
    std::shared_ptr<const Authorities> authorities;  ///< null: those of the environment
    /// PEM; may be empty. Then the request uses TLS also with an http:// URL, follows no redirect, and trusts
    /// only these.
    std::string fleet_authorities;
};

/// Adds credentials to a request if they belong to its server, or throws Error to refuse it. May be empty.
using Authorize = std::function<void(HttpRequest&)>;

/// What stands before the body of the last answer, behind all redirects.
struct HttpHead {
    long status = 0;
    std::string reason;  ///< "404 Not Found"; an error also names the proxy that it came through
    std::string url;     ///< that answered
    std::optional<std::uint64_t> length;
    std::string etag;
    std::string last_modified;
    std::string content_range;
    std::string content_encoding;
    std::optional<std::int64_t> date;           ///< the server's clock, in seconds since 1970
    std::optional<IpAddress> address;           ///< of the server
    std::map<std::string, std::string> fields;  ///< by lower-case name

    /// Empty if the answer has no such field.
    [[nodiscard]] std::string field(const std::string& name) const {
        const auto found = fields.find(name);
        return found == fields.end() ? std::string() : found->second;
    }
};

/// A request that got no complete answer.
struct TransferError : Error {
    enum class Kind { kUnreachable, kTimeout, kClosed, kTruncated, kTooManyRedirects, kCertificate, kOther };
    using Error::Error;

    Kind kind = Kind::kOther;
    std::string summary;           ///< libcurl's name for the error
    std::string detail;            ///< libcurl's full message
    std::string handshake_advice;  ///< empty unless TLS has failed
    std::string url;               ///< the last one that was requested, after redirects
};

/// What becomes of an answer. Each may be empty.
struct HttpSink {
    /// Before the first byte of the body; false: the body is not wanted, and send() returns.
    std::function<bool(const HttpHead&)> head;
    /// Some bytes of the body; false: no more are wanted, and send() returns.
    std::function<bool(std::string_view)> body;
    /// Asked now and then; true ends it.
    std::function<bool()> stopped;
    /// Called before each connection, also after a redirect; false: this address is not connected to.
    std::function<bool(const IpAddress&)> may_connect;
    /// Called with each new Unix or loopback connection before the request is sent. It may throw to refuse
    /// it.
    std::function<void(int socket)> check_local_server;
};

/// One request; the answer is returned whatever its status is. Throws Error: kUsage for what is no URL,
/// kNoPeer where the server cannot be reached, stops sending or breaks off, kInterrupted once `stopped` says
/// so, kFailed for all else (TLS, too many redirects). What the sink throws comes through.
/// Except for kInterrupted, the Error is a TransferError.
HttpHead send(const HttpRequest& request, const HttpSink& sink);

/// Sends requests one after the other, and keeps the connection open between them.
class HttpConnection {
  public:
    /// Returns and throws as fetch::send().
    HttpHead send(const HttpRequest& request, const HttpSink& sink);

  private:
    std::shared_ptr<void> handle_;  ///< libcurl's; null before the first request
};

/// An answer that fits into memory.
struct HttpAnswer {
    HttpHead head;
    std::string body;
};

/// With a body of at most `most` bytes. Throws Error as send(), and kFailed for a larger body.
HttpAnswer send_for_answer(const HttpRequest& request, std::size_t most);

/// The whole body, of at most `most` bytes, of an answer with a status below 300. Throws Error as
/// send_for_answer(), and kFailed for another status.
std::string get_text(const HttpRequest& request, std::size_t most);

}  // namespace shoal::fetch
