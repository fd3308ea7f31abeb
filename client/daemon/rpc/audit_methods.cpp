#include "client/daemon/rpc/arguments.hpp"
#include "client/daemon/rpc/methods.hpp"

namespace shoal::daemon {

nlohmann::json content_verify(const Engine& engine, AuditControl& audits, const nlohmann::json& arguments) {
    std::string id = text_argument(arguments, "id").value_or("");
    if (id.empty())
        id = audits.start(select_torrents(engine, arguments).torrents,
                          flag_argument(arguments, "blobs").value_or(false));
    const auto results = audits.results(id);
    nlohmann::json answer{{"id", id}, {"done", results.has_value()}, {"results", nlohmann::json::array()}};
    for (const AuditResult& one : results.value_or(std::vector<AuditResult>()))
        answer["results"].push_back({{"name", one.name}, {"result", one.result}, {"why", one.why}});
    return answer;
}

}  // namespace shoal::daemon
