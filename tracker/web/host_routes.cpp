#include "tracker/web/host_routes.hpp"

#include <nlohmann/json.hpp>

#include "common/base/error.hpp"
#include "common/base/version.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/printable.hpp"
#include "tracker/web/host_report.hpp"
#include "tracker/web/json_answer.hpp"

namespace shoal::tracker {

std::string upgrade_advice(const http::Request& request) {
    constexpr std::string_view kProduct = "shoal/";
    constexpr std::size_t kMaxVersion = 20;
    const std::string_view agent = request.header("User-Agent");
    if (!agent.starts_with(kProduct) || !is_too_old(agent.substr(kProduct.size()))) return {};
    return "runs shoal " + printable(agent.substr(kProduct.size()), kMaxVersion) +
           ", which is too old: upgrade it with 'shoal fleet join' or its package";
}

void answer_hosts(const std::vector<ListedMachine>& machines, std::string_view query, std::int64_t now,
                  http::Response& response) {
    using Json = nlohmann::ordered_json;
    const auto or_null = [](const auto& value) { return value ? Json(*value) : Json(); };
    Json hosts = Json::array();
    for (const ListedMachine& machine : machines) {
        const HostReport& report = machine.report;
        Json host{{"host", report.host},           {"name", report.name},
                  {"zone", report.zone},           {"labels", report.labels},
                  {"version", report.version},     {"free_bytes", or_null(report.free_bytes)},
                  {"state", machine.state},        {"percent", or_null(machine.percent)},
                  {"problem", machine.problem},    {"attention", !machine.problem.empty()},
                  {"stale", report.is_stale(now)}, {"seen_at", report.seen_at}};
        if (query != "brief") {
            host["channels"] = Json::array();
            for (const ListedMachine::Channel& one : machine.channels)
                host["channels"].push_back({{"name", one.name},
                                            {"current", one.current},
                                            {"newest", one.newest},
                                            {"state", one.state},
                                            {"why", one.why},
                                            {"percent", or_null(one.percent)},
                                            {"labels", one.labels},
                                            {"attention", one.attention},
                                            {"stale", one.stale},
                                            {"staged", one.staged}});
        }
        hosts.push_back(std::move(host));
    }
    answer_json(response, dump_json(Json{{"now", now}, {"hosts", std::move(hosts)}}));
}

void take_host_reports(const http::Request& request, bool is_trusted, Channels& channels, std::int64_t now,
                       const TakeReport& take, http::Response& response) try {
    const nlohmann::json body = try_parse_json(request.body);
    HostReport report = receive_host(body, now);
    if (const std::string advice = upgrade_advice(request); !advice.empty()) report.problem = advice;
    const bool has_left = body.value("left", false);
    if (has_left && !is_trusted) return answer_error(response, 401, "'left' needs a token");
    if (has_left) {
        channels.hosts.forget({}, report.host, now);
        for (const ChannelView& channel : channels.table.all())
            channels.followers.forget(channel.name, report.host, now);
    }
    bool is_known = is_trusted;
    nlohmann::json answers = nlohmann::json::array();
    for (const nlohmann::json& one : body.value("reports", nlohmann::json::array())) {
        http::Request inner = request;
        inner.body = one.at("body").get_ref<const std::string&>();
        http::Response own;
        take(inner, one.at("channel").get_ref<const std::string&>(), own);
        is_known = is_known || own.status == 200;
        answers.push_back({{"status", own.status}, {"body", own.body}});
    }
    nlohmann::json answer{{"answers", std::move(answers)}};
    if (is_trusted && !report.labels.empty()) answer["assigned"] = channels.table.assigned_to(report.labels);
    if (is_known && !has_left && !channels.hosts.report(std::move(report)))
        return answer_error(response, 503, "the tracker has reached its maximum number of hosts");
    answer_json(response, dump_json(answer));
} catch (const Error& failure) {
    answer_error(response, 400, failure.what());
} catch (const nlohmann::json::exception&) {
    answer_error(response, 400, "the body is not the report of a host");
}

}  // namespace shoal::tracker
