#include "client/output/print.hpp"

#include <cstdio>
#include <ctime>

#include "common/posix/standard_error.hpp"

namespace shoal::client {

void print_table(const Table& table) {
    fmt::print("{}", table.text(terminal_width()));
}

void print_error(std::string_view text) {
    std::fflush(stdout);
    write_to_stderr(fmt::format("shoal: {}\n", text));
}

void print_warning(const std::string& warning) {
    write_to_stderr(fmt::format("shoal: warning: {}\n", warning));
}

std::string utc(std::int64_t at) {
    const std::time_t time = at;
    std::tm parts{};
    if (::gmtime_r(&time, &parts) == nullptr) return fmt::format("{} s after 1970", at);
    return fmt::format("{:04}-{:02}-{:02} {:02}:{:02} UTC", parts.tm_year + 1900, parts.tm_mon + 1,
                       parts.tm_mday, parts.tm_hour, parts.tm_min);
}

std::string host_prefix(const std::string& host) {
    return host.empty() ? host : host + ": ";
}

nlohmann::json with_host(nlohmann::json object, const std::string& host) {
    if (!host.empty()) object["host"] = host;
    return object;
}

}  // namespace shoal::client
