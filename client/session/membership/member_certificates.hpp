#pragma once

#include <openssl/ssl.h>

#include <memory>
#include <string>
#include <vector>

namespace shoal::client {

/// The TLS credentials that follow from the keys of a Membership. Each key yields an Ed25519 key pair and a
/// self-signed certificate, which is the same on all hosts and is valid whatever their clocks say. Each side
/// names the certificates that it trusts (RFC 8446, section 4.2.4), so one key in common is enough.
///
/// The functions throw std::runtime_error if OpenSSL fails.
class MemberCertificates {
  public:
    void set_keys(const std::vector<std::string>& keys);

    /// Makes a client or a server require TLS 1.3 and one of these certificates, whatever its context trusts.
    /// This object must outlive the handshake.
    void apply_to(SSL* connection);

  private:
    struct Credential {
        std::shared_ptr<EVP_PKEY> key;
        std::shared_ptr<X509> certificate;
    };

    static int choose_certificate(SSL* connection, void* self);

    std::vector<Credential> credentials_;
    std::shared_ptr<X509_STORE> trusted_;
};

}  // namespace shoal::client
