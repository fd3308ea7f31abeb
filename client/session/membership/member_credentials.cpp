#include "client/session/membership/member_credentials.hpp"

#include <openssl/x509.h>

#include <array>
#include <string_view>

#include "common/base/digest.hpp"
#include "common/fleet/derived_certificate.hpp"
#include "common/text/hex.hpp"

namespace shoal::client {
namespace {

using fleet::require_openssl;

/// A server that verifies its clients refuses a pre-shared key without such a context.
constexpr unsigned char kSessionContext = 1;

int context_index() {
    static const int index = SSL_CTX_get_ex_new_index(0, nullptr, nullptr, nullptr, nullptr);
    return index;
}

bool peer_trusts(const SSL* connection, const X509* certificate) {
    const STACK_OF(X509_NAME)* const names = SSL_get0_peer_CA_list(connection);
    for (int index = 0; index < sk_X509_NAME_num(names); ++index)
        if (X509_NAME_cmp(sk_X509_NAME_value(names, index), X509_get_subject_name(certificate)) == 0)
            return true;
    return false;
}

/// OpenSSL takes a pre-shared key in the form of a session. Returns null if it fails.
SSL_SESSION* session_with(SSL* connection, const std::string& key) {
    constexpr std::array<unsigned char, 2> kAes128GcmSha256{0x13, 0x01};
    const SSL_CIPHER* const cipher = SSL_CIPHER_find(connection, kAes128GcmSha256.data());
    SSL_SESSION* const session = SSL_SESSION_new();
    if (session != nullptr && cipher != nullptr && SSL_SESSION_set_cipher(session, cipher) == 1 &&
        SSL_SESSION_set1_id_context(session, &kSessionContext, 1) == 1 &&
        SSL_SESSION_set_protocol_version(session, TLS1_3_VERSION) == 1 &&
        SSL_SESSION_set1_master_key(session, reinterpret_cast<const unsigned char*>(key.data()),
                                    key.size()) == 1)
        return session;
    SSL_SESSION_free(session);
    return nullptr;
}

}  // namespace

MemberCredentials::MemberCredentials(SSL_CTX* context) : context_(context) {
    require_openssl(SSL_CTX_set_ex_data(context, context_index(), this) == 1 &&
                    SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION) == 1 &&
                    // The first is the fastest. A system's security level may allow only the second.
                    SSL_CTX_set_ciphersuites(context, "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384") == 1 &&
                    // A ticket would outlive a retired key.
                    SSL_CTX_set_num_tickets(context, 0) == 1);
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_mode(context, SSL_MODE_NO_AUTO_CHAIN);
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    SSL_CTX_set_cert_cb(context, choose_certificate, nullptr);
    SSL_CTX_set_psk_use_session_callback(context, offer_key);
    SSL_CTX_set_psk_find_session_callback(context, find_key);
    require_openssl(SSL_CTX_set_session_id_context(context, &kSessionContext, 1) == 1);
}

void MemberCredentials::set_keys(const std::vector<std::string>& keys) {
    credentials_.clear();
    X509_STORE* const trusted = X509_STORE_new();
    require_openssl(trusted != nullptr);
    SSL_CTX_set_cert_store(context_, trusted);
    SSL_CTX_set0_CA_list(context_, nullptr);
    for (const std::string& secret : keys) {
        const fleet::NamedKey key(hmac_sha256(secret, "shoal tls 1 key"),
                                  hex(hmac_sha256(secret, "shoal tls 1 name")));
        const auto certificate = fleet::certify(key, key);
        require_openssl(X509_STORE_add_cert(trusted, certificate.get()) == 1 &&
                        SSL_CTX_add1_to_CA_list(context_, certificate.get()) == 1);
        credentials_.push_back({key.name, hmac_sha256(secret, "shoal tls 1 psk"), key.pair, certificate});
    }
}

const MemberCredentials* MemberCredentials::of(const SSL* connection) {
    return static_cast<const MemberCredentials*>(
        SSL_CTX_get_ex_data(SSL_get_SSL_CTX(connection), context_index()));
}

bool MemberCredentials::are_used_by(const SSL* connection) {
    return connection != nullptr && of(connection) != nullptr;
}

int MemberCredentials::choose_certificate(SSL* connection, void*) {
    for (const Credential& own : of(connection)->credentials_)
        if (peer_trusts(connection, own.certificate.get()))
            return SSL_use_cert_and_key(connection, own.certificate.get(), own.key.get(), nullptr, 1);
    return 0;
}

int MemberCredentials::offer_key(SSL* connection, const EVP_MD* digest, const unsigned char** name,
                                 std::size_t* length, SSL_SESSION** session) {
    const std::vector<Credential>& credentials = of(connection)->credentials_;
    *session = nullptr;
    // There is a digest after a HelloRetryRequest, which may have chosen the other cipher.
    if (credentials.empty() || (digest != nullptr && EVP_MD_get_type(digest) != NID_sha256)) return 1;
    *name = reinterpret_cast<const unsigned char*>(credentials.back().name.data());
    *length = credentials.back().name.size();
    *session = session_with(connection, credentials.back().pre_shared_key);
    return 1;
}

int MemberCredentials::find_key(SSL* connection, const unsigned char* name, std::size_t length,
                                SSL_SESSION** session) {
    *session = nullptr;
    for (const Credential& own : of(connection)->credentials_)
        if (*session == nullptr && own.name == std::string_view(reinterpret_cast<const char*>(name), length))
            *session = session_with(connection, own.pre_shared_key);
    return 1;
}

}  // namespace shoal::client
