#include "client/session/internals/certificate_lookup.hpp"

#include <openssl/x509.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <system_error>

namespace shoal::client {
namespace {

bool is_indexed(const std::filesystem::path& folder) {
    constexpr std::size_t kHashDigits = 8;
    constexpr char kHex[] = "0123456789abcdef";
    std::error_code none;
    const std::filesystem::directory_iterator entries(folder, none);
    return std::any_of(begin(entries), end(entries), [&](const std::filesystem::directory_entry& entry) {
        return entry.path().filename().string().find_first_not_of(kHex) == kHashDigits &&
               entry.path().extension() == ".0";
    });
}

}  // namespace

CertificateLookup::CertificateLookup(bool needed) {
    const char* const folder = std::getenv(X509_get_default_cert_dir_env());
    if (const char* const file = std::getenv(X509_get_default_cert_file_env())) users_file_ = file;
    set_ = !needed || (!users_file_ && is_indexed(folder == nullptr ? X509_get_default_cert_dir() : folder));
    if (set_) setenv(X509_get_default_cert_file_env(), "/dev/null", 1);
}

CertificateLookup::~CertificateLookup() {
    if (!set_) return;
    if (users_file_) {
        setenv(X509_get_default_cert_file_env(), users_file_->c_str(), 1);
    } else {
        unsetenv(X509_get_default_cert_file_env());
    }
}

}  // namespace shoal::client
