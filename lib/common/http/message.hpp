#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/net/ip_address.hpp"
#include "common/posix/file_descriptor.hpp"

namespace shoal::http {

class EventChannel;

struct Header {
    std::string_view name;
    std::string_view value;
};

/// One request, as views into the connection's buffers: valid only while the handler runs.
struct Request {
    std::string_view method;  ///< "GET"
    std::string_view path;    ///< before '?', still escaped
    std::string_view query;   ///< after '?', still escaped
    std::span<const Header> headers;
    std::string_view body;
    Endpoint remote;  ///< who sent it; a proxy's headers are not looked at
    bool tls = false;
    int version = 11;  ///< of HTTP: 10 or 11
    int socket = -1;   ///< of the connection, for client_user(); -1 with TLS

    /// The first header of that name in any letter case; empty where there is none.
    [[nodiscard]] std::string_view header(std::string_view name) const;
    /// Adds the value of every header line of that name, in the order in which they came.
    void header_lines(std::string_view name, std::vector<std::string_view>& values) const;
};

/// What a handler fills in. It comes empty, with the capacity of earlier answers on the same connection.
struct Response {
    int status = 200;
    std::string_view reason;  ///< a constant for the status line; empty: the usual one
    std::string content_type = "text/plain; charset=utf-8";
    std::string body;
    /// Large bytes that follow `body` without being copied. They must stay valid for as long as `owner`,
    /// which is released once they are sent.
    struct Shared {
        std::shared_ptr<const void> owner{};
        std::string_view bytes{};
    } shared;
    std::vector<std::pair<std::string, std::string>> headers;
    bool close = false;  ///< say `Connection: close` and hang up after this answer
    /// Server-sent events: after `body` (what a new client should know) the connection stays and gets
    /// whatever is published on the channel.
    std::shared_ptr<EventChannel> events;
    /// For an answer that waits or streams: the server sends nothing, and passes the non-blocking socket to
    /// this function, which must not throw. Not for TLS.
    std::function<void(FileDescriptor)> take_over;

    void clear();
    /// Also frees a large buffer, which an idle connection would otherwise keep.
    void clear_body();
};

}  // namespace shoal::http
