#pragma once

#include <optional>
#include <string>

/// Inside client/session only: how a new session finds the certificate authorities that it trusts.
namespace shoal::client {

/// While one of these is there, OpenSSL contexts that are made read an authority's certificate when a server
/// names it. Otherwise libtorrent's session reads all 140 as it starts, which takes a fifth
/// of a short download's processor time.
///
/// Changes nothing where SSL_CERT_FILE is set, or where the system's folder is not indexed by hash (see
/// openssl-rehash). It sets that variable meanwhile: no other thread may read the environment.
class CertificateLookup {
  public:
    /// @param needed  false for sessions that contact no server: they get no file in any case
    explicit CertificateLookup(bool needed = true);
    CertificateLookup(const CertificateLookup&) = delete;
    CertificateLookup& operator=(const CertificateLookup&) = delete;
    ~CertificateLookup();

  private:
    bool set_;
    std::optional<std::string> users_file_;
};

}  // namespace shoal::client
