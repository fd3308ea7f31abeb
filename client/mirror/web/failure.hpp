#pragma once

#include <array>
#include <exception>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

namespace shoal::mirror {

/// Why the mirror could not serve a request that the client may then send to the upstream.
enum class Cause {
    kUnreachable,
    kTimeout,
    kTls,
    kRateLimited,
    kServerError,
    kDenied,
    kUnknownUpstream,
    kOverloaded,
    kOther
};
/// The values of the metrics' label, in the same order.
inline constexpr std::array<std::string_view, 9> kCauseNames{"unreachable",      "timeout",      "tls",
                                                             "rate_limited",     "server_error", "denied",
                                                             "unknown_upstream", "overloaded",   "other"};

/// An error with the status that the client gets, if the response has not begun.
struct HttpError : std::runtime_error {
    /// @param why  nothing: the status decides
    HttpError(long code, const std::string& message, std::optional<Cause> why = std::nullopt)
        : std::runtime_error(message), status(code), cause(why) {}
    long status;
    std::optional<Cause> cause;
};

/// The client has disconnected, or the daemon is stopping.
struct Disconnected : std::runtime_error {
    Disconnected() : std::runtime_error("the client has disconnected") {}
};

/// Whether an upstream with this status cannot answer now, so that an earlier answer may replace it.
inline bool is_outage(long status) {
    return status == 429 || status >= 500;
}
inline bool is_refusal(long status) {
    return status == 401 || status == 403;
}

/// These return nothing for a result that is no failure of the mirror, such as 404.
std::optional<Cause> cause_of(long upstream_status);
std::optional<Cause> cause_of(const std::exception& failure);

}  // namespace shoal::mirror
