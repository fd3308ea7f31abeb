#include "client/session/internals/certificate_lookup.hpp"

#include <openssl/x509.h>
#include <sys/mman.h>

#include <cstdlib>
#include <filesystem>
#include <string>

#include "common/net/certificate_index.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {

CertificateLookup::CertificateLookup(bool needed, const Authorities& trusted) {
    if (const char* const file = std::getenv(X509_get_default_cert_file_env())) users_file_ = file;
    const std::string file = needed ? choose_file(trusted) : "/dev/null";
    if (!file.empty()) setenv(X509_get_default_cert_file_env(), file.c_str(), 1);
}

std::string CertificateLookup::choose_file(const Authorities& trusted) {
    if (trusted.certificates().empty()) {
        const bool on_demand =
            !users_file_ && trusted.directories().empty() && indexed_certificate(trusted.system_directory());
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
