#pragma once

#include <optional>
#include <string>

#include "common/net/authorities.hpp"
#include "common/posix/file_descriptor.hpp"

/// Inside client/session only: how a new session finds the certificate authorities that it trusts.
namespace shoal::client {

/// While one of these exists, new OpenSSL contexts trust the given authorities. libtorrent has no setting for
/// that, so this sets SSL_CERT_FILE meanwhile: no other thread may read the environment. OpenSSL reads
/// SSL_CERT_DIR by itself.
///
/// If the user has added none and the system's directory is indexed by hash (see openssl-rehash), a context
/// reads an authority's certificate only when a server names it. Otherwise libtorrent's session reads all 140
/// as it starts, which takes a fifth of a short download's processor time.
class CertificateLookup {
  public:
    /// @param needed  false for sessions that contact no server: they get no file in any case
    explicit CertificateLookup(bool needed = true,
                               const Authorities& trusted = Authorities::of_environment());
    CertificateLookup(const CertificateLookup&) = delete;
    CertificateLookup& operator=(const CertificateLookup&) = delete;
    ~CertificateLookup();

  private:
    /// Returns the value for SSL_CERT_FILE, or an empty string to leave it.
    std::string choose_file(const Authorities& trusted);

    std::optional<std::string> users_file_;
    FileDescriptor combined_;  ///< a file in memory
};

}  // namespace shoal::client
