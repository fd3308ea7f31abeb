#include "client/session/internals/certificate_lookup.hpp"

#include <openssl/x509.h>
#include <sys/mman.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <system_error>

#include "common/posix/file_io.hpp"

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

CertificateLookup::CertificateLookup(bool needed, const Authorities& trusted) {
    if (const char* const file = std::getenv(X509_get_default_cert_file_env())) users_file_ = file;
    const std::string file = needed ? choose_file(trusted) : "/dev/null";
    if (!file.empty()) setenv(X509_get_default_cert_file_env(), file.c_str(), 1);
}

std::string CertificateLookup::choose_file(const Authorities& trusted) {
    if (trusted.certificates().empty()) {
        const bool on_demand =
            !users_file_ && trusted.directories().empty() && is_indexed(trusted.system_directory());
        return on_demand ? "/dev/null" : trusted.system_file();
    }
    combined_ = FileDescriptor(::memfd_create("authorities", MFD_CLOEXEC));
    const std::string path = "/proc/self/fd/" + std::to_string(combined_.get());
    const bool usable =
        write_all(combined_.get(), trusted.certificates()) == 0 && ::access(path.c_str(), R_OK) == 0;
    return usable ? path : "";
}

CertificateLookup::~CertificateLookup() {
    if (users_file_) {
        setenv(X509_get_default_cert_file_env(), users_file_->c_str(), 1);
    } else {
        unsetenv(X509_get_default_cert_file_env());
    }
}

}  // namespace shoal::client
