#pragma once

#include <string>
#include <string_view>

#include "common/http/message.hpp"

namespace shoal::tracker {

void answer_json(http::Response& response, std::string text);
/// {"error": text}
void answer_error(http::Response& response, int status, std::string_view text);
void answer_method_not_allowed(http::Response& response, std::string_view allowed);

/// GET or HEAD.
bool reads(const http::Request& request);

}  // namespace shoal::tracker
