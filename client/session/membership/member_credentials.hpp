#pragma once

#include <openssl/ssl.h>

#include <memory>
#include <string>
#include <vector>

namespace shoal::client {

/// The TLS credentials that follow from the keys of a Membership. Each key yields a pre-shared key and a
/// self-signed certificate. A caller offers the newest pre-shared key, with which a handshake needs no
/// signature. If the listener lacks that key, each side names the certificates that it trusts (RFC 8446,
/// section 4.2.4), so any key in common is enough. Both kinds of handshake have forward secrecy.
///
/// The functions throw Error if OpenSSL fails.
class MemberCredentials {
  public:
    /// Makes the clients and servers of this context require TLS 1.3 and these credentials. This object must
    /// outlive their handshakes.
    explicit MemberCredentials(SSL_CTX* context);
    MemberCredentials(const MemberCredentials&) = delete;
    MemberCredentials& operator=(const MemberCredentials&) = delete;

    void set_keys(const std::vector<std::string>& keys);

    /// Whether the connection has such a context. It may be null.
    static bool are_used_by(const SSL* connection);

  private:
    struct Credential {
        std::string name;
        std::string pre_shared_key;
        std::shared_ptr<EVP_PKEY> key;
        std::shared_ptr<X509> certificate;
    };

    static const MemberCredentials* of(const SSL* connection);
    static int choose_certificate(SSL* connection, void*);
    static int offer_key(SSL* connection, const EVP_MD*, const unsigned char** name, std::size_t* length,
                         SSL_SESSION** session);
    static int find_key(SSL* connection, const unsigned char* name, std::size_t length,
                        SSL_SESSION** session);

    SSL_CTX* context_;
    std::vector<Credential> credentials_;
};

}  // namespace shoal::client
