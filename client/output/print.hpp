#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "client/output/table.hpp"
#include "client/remote/daemons.hpp"
#include "common/text/dump_json.hpp"

namespace shoal::client {

template <typename Json>
void print_json(const Json& document) {
    // A name that is not UTF-8 must not end the program.
    fmt::print("{}\n", dump_json(document, 2));
}
void print_table(const Table& table);

/// Writes a line to standard error, after everything that was printed before.
void print_error(std::string_view text);
void print_warning(const std::string& warning);

/// "2026-11-28 16:45 UTC" for seconds since 1970.
std::string utc(std::int64_t at);

/// "HOST: ", or nothing for the empty host of a single daemon.
std::string host_prefix(const std::string& host);
/// The object with the key "host", unless the host is empty.
nlohmann::json with_host(nlohmann::json object, const std::string& host);

/// Prints why daemons failed, a line each. Throws Error (kFailed) if one did.
template <typename Answer>
void finish(const remote::Replies<Answer>& replies) {
    if (replies.failures.empty()) return;
    for (const auto& [host, error] : replies.failures) print_error(host_prefix(host) + error.what());
    const std::size_t failed = replies.failures.size();
    throw Error(ExitCode::kFailed, fmt::format("{} of {} daemons", failed, failed + replies.answers.size()),
                "failed, or could not be reached", "see above");
}

/// As remote::ask_each(), but throws unless a daemon has answered. The caller prints the answers and then
/// calls finish().
template <typename Ask>
auto ask_daemons(const remote::RpcTargets& targets, const Ask& ask) {
    auto replies = remote::ask_each(targets, ask);
    if (replies.answers.empty()) finish(replies);
    return replies;
}

}  // namespace shoal::client
