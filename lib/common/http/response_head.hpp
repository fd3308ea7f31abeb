#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/http/message.hpp"

namespace shoal::http {

/// Writes the status line and the headers up to the empty line into `out`, replacing what it held.
/// @param version  10 or 11: what the request spoke
/// @param date  now, as http_date() writes it: caches and clients go by it (RFC 9110, 6.6.1)
/// @param length  of the body; nothing: it ends with the connection
void write_response_head(const Response& response, std::optional<std::uint64_t> length, int version,
                         bool keep_alive, std::string_view date, std::string& out);

/// As headers write a time: "Sun, 06 Nov 1994 08:49:37 GMT" (IMF-fixdate, RFC 9110, 5.6.7), in any locale.
std::string http_date(std::chrono::system_clock::time_point time);

}  // namespace shoal::http
