#include "tracker/web/json_answer.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <utility>

#include "common/text/dump_json.hpp"

namespace shoal::tracker {

void answer_json(http::Response& response, std::string text) {
    response.content_type = "application/json";
    response.headers.emplace_back("Cache-Control", "no-store");
    response.body = std::move(text);
    response.body += '\n';
}

void answer_error(http::Response& response, int status, std::string_view text) {
    response.status = status;
    answer_json(response, dump_json(nlohmann::json{{"error", text}}));
}

void answer_method_not_allowed(http::Response& response, std::string_view allowed) {
    response.headers.emplace_back("Allow", allowed);
    answer_error(response, 405, fmt::format("method not allowed: this path accepts {}", allowed));
}

bool reads(const http::Request& request) {
    return request.method == "GET" || request.method == "HEAD";
}

}  // namespace shoal::tracker
