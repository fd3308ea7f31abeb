#include "client/output/audit_report.hpp"

#include <map>

#include <fmt/format.h>

#include "client/output/print.hpp"
#include "common/text/printable.hpp"

namespace shoal::client {

void report_audit(const remote::AuditReplies& replies, bool json) {
    if (replies.size() == 1 && replies.front().error) throw Error(*replies.front().error);
    std::map<std::string, std::size_t> counts;
    nlohmann::json list = nlohmann::json::array();
    for (const auto& reply : replies) {
        std::vector<daemon::AuditResult> results;
        if (reply.answer)
            results = *reply.answer;
        else
            results.push_back({"", "unchecked", reply.error->what()});
        for (const auto& [name, result, why] : results) {
            ++counts[result];
            list.push_back({{"host", reply.host}, {"name", name}, {"result", result}, {"why", why}});
            if (!json && result != "intact")
                fmt::print("{}{}{}{}: {}\n", host_prefix(replies.size() > 1 ? reply.host : ""), result,
                           name.empty() ? "" : " ", printable(name), printable(why));
        }
    }
    if (json) print_json(list);
    const std::string intact = fmt::format("{} of {} copies are intact", counts["intact"], list.size());
    if (counts["damaged"] > 0)
        throw Error(ExitCode::kMismatch, intact, fmt::format("{} damaged", counts["damaged"]),
                    "run this command again to see whether the repair has succeeded");
    if (counts["unchecked"] > 0) throw Error(ExitCode::kFailed, intact, "the others could not be checked");
    if (!json) fmt::print("{}\n", intact);
}

}  // namespace shoal::client
