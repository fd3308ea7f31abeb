#include "sources/s3_credentials.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <nlohmann/json.hpp>
#include <system_error>

#include "common/base/time_of_day.hpp"
#include "common/posix/run_program.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/text.hpp"

namespace shoal::sources {
namespace {

constexpr std::string_view kInstallCli =
    "install a current version 2 of the AWS CLI, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";

/// RFC 3339. A time without a zone is in UTC.
std::optional<std::chrono::system_clock::time_point> parse_expiry(const std::string& text) {
    std::tm parts{};
    const char* rest = ::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
    if (rest == nullptr) return std::nullopt;
    rest += std::min(std::string_view(rest).find_first_not_of(".0123456789"), std::string_view(rest).size());
    if (*rest != '\0' && std::string_view(rest) != "UTC") rest = ::strptime(rest, "%z", &parts);
    if (rest == nullptr) return std::nullopt;
    constexpr int kLastYear = 300;  // since 1900; the clock cannot express much later ones
    parts.tm_year = std::clamp(parts.tm_year, 0, kLastYear);
    const long offset = parts.tm_gmtoff;
    return std::chrono::system_clock::from_time_t(::timegm(&parts) - offset);
}

/// The output is never shown, because it may hold a secret.
ProcessKey run_key_program(const KeyProgram& program, const Stopped& stopped) try {
    constexpr std::size_t kMaxBytes = 1U << 20;
    const auto [code, output, errors] = run_program(program.command, kMaxBytes, stopped);
    if (stopped()) throw Error(ExitCode::kInterrupted, program.origin, "interrupted");
    const bool is_old_cli = program.command.front() == "aws" && errors.contains("usage: ");
    if (code != 0)
        throw KeyUnavailable(ExitCode::kFailed, program.origin,
                             fmt::format("{} ended with code {}", program.name, code),
                             is_old_cli ? kInstallCli : trimmed(errors));
    if (const auto key = parse_process_key(output)) return *key;
    throw KeyUnavailable(ExitCode::kFailed, program.origin, program.name + " printed no valid key",
                         "it must print JSON with Version 1, AccessKeyId and SecretAccessKey");
} catch (const std::system_error& failure) {
    throw KeyUnavailable(ExitCode::kFailed, program.origin,
                         fmt::format("cannot start {}: {}", program.name, failure.code().message()),
                         kInstallCli);
}

/// Temporary credentials in a file get renewed, and the file is empty while it is rewritten.
S3Key stored_key() try { return s3_store_of_environment().key; } catch (const Error&) {
    return {};
}

}  // namespace

std::optional<ProcessKey> parse_process_key(std::string_view output) try {
    const nlohmann::json document = parse_json(output);
    const auto text = [&](const char* name) {
        return document.contains(name) && !document.at(name).is_null() ? document.at(name).get<std::string>()
                                                                       : "";
    };
    ProcessKey found{{text("AccessKeyId"), text("SecretAccessKey"), text("SessionToken")},
                     parse_expiry(text("Expiration"))};
    if (document.at("Version") != 1 || found.key.id.empty() || found.key.secret.empty() ||
        (!found.expiry && !text("Expiration").empty()) ||
        (found.key.id + found.key.session_token).find_first_of("\r\n") != std::string::npos)
        return std::nullopt;
    return found;
} catch (const nlohmann::json::exception&) {
    return std::nullopt;
}

void S3Credentials::renew(const Stopped& stopped) {
    if (program_.command.empty()) {
        S3Key stored = stored_key();
        const Lock lock(mutex_);
        if (!stored.id.empty()) key_ = std::move(stored);
        return;
    }
    const Lock lock(mutex_);  // the other threads need the result too
    if (time_of_day() < renewal_) return;
    try {
        const ProcessKey fresh = run_key_program(program_, stopped);
        key_ = fresh.key;
        expiry_ = fresh.expiry.value_or(Time::max());
    } catch (const KeyUnavailable&) {
        if (time_of_day() >= expiry_) throw;
    }
    const Time now = time_of_day();
    renewal_ =
        expiry_ - std::min<Time::duration>((std::max(expiry_, now) - now) / 2, std::chrono::minutes(5));
}

S3Key S3Credentials::key() const {
    const Lock lock(mutex_);
    return key_;
}

}  // namespace shoal::sources
