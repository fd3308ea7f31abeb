#include "common/http/response_head.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <boost/beast/http/status.hpp>
#include <cstdint>
#include <string_view>

namespace shoal::http {

void write_response_head(const Response& response, std::optional<std::uint64_t> length, int version,
                         bool keep_alive, std::string_view date, std::string& out) {
    out.clear();
    const auto reason = boost::beast::http::obsolete_reason(
        boost::beast::http::int_to_status(static_cast<unsigned>(response.status)));
    // Piece by piece: a format string would be read again for each answer.
    out += "HTTP/1.1 ";
    out += std::to_string(static_cast<unsigned>(response.status));
    out += ' ';
    out += response.reason.empty() ? std::string_view(reason.data(), reason.size()) : response.reason;
    out += "\r\nDate: ";
    out += date;
    out += "\r\n";
    if (length) {
        out += "Content-Length: ";
        out += std::to_string(*length);
        out += "\r\n";
    }
    if (!response.content_type.empty()) {
        out += "Content-Type: ";
        out += response.content_type;
        out += "\r\n";
    }
    for (const auto& [name, value] : response.headers) {
        out += name;
        out += ": ";
        out += value;
        out += "\r\n";
    }
    if (response.events) out += "X-Accel-Buffering: no\r\n";  // nginx would hold the events back
    // HTTP/1.0 closes unless told otherwise, 1.1 stays open unless told otherwise (RFC 9112, 9.3).
    if (!keep_alive) {
        out += "Connection: close\r\n";
    } else if (version == 10) {
        out += "Connection: keep-alive\r\n";
    }
    out += "\r\n";
}

std::string http_date(std::chrono::system_clock::time_point time) {
    return fmt::format("{:%a, %d %b %Y %H:%M:%S} GMT", fmt::gmtime(time));
}

}  // namespace shoal::http
