#include "tracker/web/answer_routes.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/time_of_day.hpp"
#include "common/fleet/fleet.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/text.hpp"
#include "tracker/protocol/query.hpp"
#include "tracker/web/json_answer.hpp"

namespace shoal::tracker {
namespace {

constexpr std::string_view kAnswersPath = "/api/v1/answers";

/// A host whose clock is ahead must not keep later answers out.
std::int64_t not_after_now(std::int64_t time) {
    return std::min<std::int64_t>(
        time, std::chrono::ceil<std::chrono::milliseconds>(time_of_day().time_since_epoch()).count());
}

}  // namespace

AnswerRoutes::AnswerRoutes() : instance_(fleet::new_announce_key()) {}

bool AnswerRoutes::owns(std::string_view path) {
    return path.starts_with(kAnswersPath) && (path == kAnswersPath || path[kAnswersPath.size()] == '/');
}

void AnswerRoutes::handle(const http::Request& request, http::Response& response) {
    if (request.path == kAnswersPath)
        return request.method == "POST" ? take_offers(request, response)
                                        : answer_method_not_allowed(response, "POST");
    const auto key = AnswerKey::from_hex(request.path.substr(kAnswersPath.size() + 1));
    if (!key) return answer_error(response, 400, "the key of an answer must be 40 hexadecimal digits");
    if (reads(request)) return get(*key, response);
    if (request.method == "PUT") return put(*key, request, response);
    answer_method_not_allowed(response, "GET, HEAD, PUT");
}

void AnswerRoutes::take_offers(const http::Request& request, http::Response& response) {
    const auto refuse = [&] {
        answer_error(response, 400,
                     "the body must be a JSON array of objects with 'key', 'time' and 'sha256'");
    };
    nlohmann::json wanted = nlohmann::json::array();
    try {
        const nlohmann::json offers = parse_json(request.body);
        if (!offers.is_array()) return refuse();
        for (const nlohmann::json& offer : offers) {
            const auto key = AnswerKey::from_hex(offer.at("key").get<std::string>());
            if (!key) return refuse();
            if (table_.offer(*key, not_after_now(offer.at("time").get<std::int64_t>()),
                             offer.at("sha256").get<std::string>()))
                wanted.push_back(key->hex());
        }
    } catch (const nlohmann::json::exception&) {
        return refuse();
    }
    answer_json(response, dump_json(nlohmann::json{{"instance", instance_}, {"wanted", wanted}}));
}

void AnswerRoutes::put(const AnswerKey& key, const http::Request& request, http::Response& response) {
    std::optional<std::int64_t> time;
    Query query(request.query);
    for (std::string_view name, value; query.next(name, value);)
        if (name == "time") time = parse_number<std::int64_t>(value);
    if (!time) return answer_error(response, 400, "'time' must be a number of milliseconds since 1970");
    table_.put(key, {not_after_now(*time), std::string(request.body)});
    answer_json(response, "{}");
}

void AnswerRoutes::get(const AnswerKey& key, http::Response& response) const {
    auto answer = table_.get(key);
    // An unknown key gets an empty body.
    response.content_type = "application/octet-stream";
    response.headers.emplace_back("X-Content-Type-Options", "nosniff");
    response.headers.emplace_back("Shoal-Time", std::to_string(answer ? answer->time : 0));
    response.headers.emplace_back("Shoal-Instance", instance_);
    if (answer) response.body = std::move(answer->body);
}

}  // namespace shoal::tracker
