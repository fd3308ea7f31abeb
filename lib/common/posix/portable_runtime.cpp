#include "common/posix/portable_runtime.hpp"

#include <nss.h>
#include <openssl/crypto.h>
#include <openssl/x509.h>
#include <unistd.h>

#include <cstdlib>

#include "common/posix/portable_root.hpp"

namespace shoal {

void adapt_portable_runtime() {
    if (!portable_root()) return;
    // These two sources are part of libc itself.
    ::__nss_configure_lookup("hosts", "files dns");
    for (const char* database : {"passwd", "group", "services"}) ::__nss_configure_lookup(database, "files");

    if (std::getenv("OPENSSL_CONF") == nullptr) ::OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, nullptr);

    // libtorrent has no setting for this. Hooks inherit the variable, which names their own system's file.
    const char* const file = portable_ca_file();
    if (file != nullptr && ::access(::X509_get_default_cert_file(), R_OK) != 0)
        ::setenv(::X509_get_default_cert_file_env(), file, 0);
}

const char* portable_ca_file() {
    if (!portable_root()) return nullptr;
    for (const char* file : {"/etc/ssl/certs/ca-certificates.crt",                 // Debian, Ubuntu, Alpine
                             "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // RHEL, Fedora
                             "/etc/ssl/ca-bundle.pem",                             // SUSE
                             "/etc/ssl/cert.pem"})
        if (::access(file, R_OK) == 0) return file;
    return nullptr;
}

}  // namespace shoal
