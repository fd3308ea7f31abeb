#include "common/net/authorities.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/x509.h>

#include <ctime>
#include <system_error>
#include <utility>

#include "common/base/env_variable.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/portable_runtime.hpp"
#include "common/text/text.hpp"

namespace shoal {
namespace {

constexpr std::size_t kMaxAuthorityBytes = 16U << 20;

bool is_same_place(const std::filesystem::path& one, const std::filesystem::path& other) {
    std::error_code missing;
    return std::filesystem::equivalent(one, other, missing);
}

std::string read_certificates(const std::filesystem::path& file) {
    // The prefix keeps "-" from meaning standard input.
    std::string text = read_file(file == "-" ? "./-" : file, kMaxAuthorityBytes);
    if (!text.contains("CERTIFICATE-----"))
        throw Error(ExitCode::kUsage, file.string(), "contains no PEM certificate");
    return text + "\n";
}

}  // namespace

Authorities::Authorities(std::filesystem::path system_file, std::filesystem::path system_directory)
    : system_file_(std::move(system_file)), system_directory_(std::move(system_directory)) {}

const Authorities& Authorities::of_environment() {
    static const Authorities authorities = [] {
        const char* const portable = portable_ca_file();
        Authorities found(portable == nullptr ? ::X509_get_default_cert_file() : portable,
                          ::X509_get_default_cert_dir());
        for (const char* name : {"SSL_CERT_FILE", "CURL_CA_BUNDLE", "REQUESTS_CA_BUNDLE"})
            found.add_file(name, env_variable({name}));
        found.add_directories(env_variable({"SSL_CERT_DIR"}));
        return found;
    }();
    return authorities;
}

void Authorities::add_file(const std::string& setting, const std::string& file) {
    settings_.push_back(setting);
    if (file.empty() || is_same_place(file, system_file_)) return;
    try {
        const std::string added = read_certificates(file);
        if (std::error_code missing; certificates_.empty() && std::filesystem::exists(system_file_, missing))
            certificates_ = read_file(system_file_, kMaxAuthorityBytes) + "\n";
        if (!certificates_.contains(added)) certificates_ += added;
    } catch (const Error& failure) {
        problems_ += fmt::format("; {} was ignored ({})", setting, failure.what());
    }
}

void Authorities::add_directories(const std::string& list) {
    for (const std::string_view directory : split_at(list, ':')) {
        if (directory.empty() || is_same_place(directory, system_directory_)) continue;
        if (directories_.empty()) directories_ = system_directory_;
        directories_.append(":").append(directory);
    }
}

std::string Authorities::advice(std::string_view refusal) const {
    if (refusal.contains("certificate has expired") || refusal.contains("certificate is not yet valid"))
        return fmt::format("this machine's clock says {:%F %R} UTC: correct it, or renew the certificate",
                           fmt::gmtime(std::time(nullptr)));
    return fmt::format(
        "if the server has a private certificate authority, name its PEM file in one of {}, or its directory "
        "in SSL_CERT_DIR{}",
        fmt::join(settings_, ", "), problems_);
}

}  // namespace shoal
