#include "client/session/membership/member_certificates.hpp"

#include <openssl/x509.h>

#include <stdexcept>

#include "client/session/membership/member_proof.hpp"
#include "common/text/hex.hpp"

namespace shoal::client {
namespace {

void require_openssl(bool succeeded) {
    if (!succeeded) throw std::runtime_error("OpenSSL cannot provide TLS 1.3 with Ed25519 certificates");
}

const unsigned char* unsigned_data(const std::string& bytes) {
    return reinterpret_cast<const unsigned char*>(bytes.data());
}

std::shared_ptr<EVP_PKEY> key_pair_from(const std::string& seed) {
    std::shared_ptr<EVP_PKEY> key(
        EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, unsigned_data(seed), seed.size()),
        EVP_PKEY_free);
    require_openssl(key != nullptr);
    return key;
}

std::shared_ptr<X509> self_signed(EVP_PKEY* key, const std::string& common_name) {
    std::shared_ptr<X509> owner(X509_new(), X509_free);
    X509* const certificate = owner.get();
    require_openssl(certificate != nullptr);
    X509_NAME* const name = X509_get_subject_name(certificate);
    require_openssl(X509_NAME_add_entry_by_NID(name, NID_commonName, V_ASN1_UTF8STRING,
                                               unsigned_data(common_name), -1, -1, 0) == 1 &&
                    X509_set_issuer_name(certificate, name) == 1 &&
                    ASN1_INTEGER_set(X509_get_serialNumber(certificate), 1) == 1 &&
                    ASN1_TIME_set_string(X509_getm_notBefore(certificate), "700101000000Z") == 1 &&
                    // This date means no expiry (RFC 5280, section 4.1.2.5).
                    ASN1_TIME_set_string(X509_getm_notAfter(certificate), "99991231235959Z") == 1 &&
                    X509_set_pubkey(certificate, key) == 1 && X509_sign(certificate, key, nullptr) > 0);
    return owner;
}

bool peer_trusts(const SSL* connection, const X509* certificate) {
    const STACK_OF(X509_NAME)* const names = SSL_get0_peer_CA_list(connection);
    for (int index = 0; index < sk_X509_NAME_num(names); ++index)
        if (X509_NAME_cmp(sk_X509_NAME_value(names, index), X509_get_subject_name(certificate)) == 0)
            return true;
    return false;
}

}  // namespace

void MemberCertificates::set_keys(const std::vector<std::string>& keys) {
    credentials_.clear();
    trusted_.reset(X509_STORE_new(), X509_STORE_free);
    require_openssl(trusted_ != nullptr);
    for (const std::string& key : keys) {
        const auto pair = key_pair_from(hmac_sha256(key, "shoal tls 1 key"));
        const auto certificate = self_signed(pair.get(), hex(hmac_sha256(key, "shoal tls 1 name")));
        require_openssl(X509_STORE_add_cert(trusted_.get(), certificate.get()) == 1);
        credentials_.push_back({pair, certificate});
    }
}

void MemberCertificates::apply_to(SSL* connection) {
    SSL_set_verify(connection, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    SSL_set_cert_cb(connection, choose_certificate, this);
    require_openssl(trusted_ != nullptr && SSL_set1_verify_cert_store(connection, trusted_.get()) == 1 &&
                    SSL_set_min_proto_version(connection, TLS1_3_VERSION) == 1 &&
                    // The first is the fastest. A system's security level may allow only the second.
                    SSL_set_ciphersuites(connection, "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384") == 1 &&
                    // A ticket would outlive a retired key.
                    SSL_set_num_tickets(connection, 0) == 1);
    SSL_set_mode(connection, SSL_MODE_NO_AUTO_CHAIN);
    SSL_set0_CA_list(connection, nullptr);
    for (const Credential& credential : credentials_)
        require_openssl(SSL_add1_to_CA_list(connection, credential.certificate.get()) == 1);
}

int MemberCertificates::choose_certificate(SSL* connection, void* self) {
    for (const auto& [key, certificate] : static_cast<const MemberCertificates*>(self)->credentials_)
        if (peer_trusts(connection, certificate.get()))
            return SSL_use_cert_and_key(connection, certificate.get(), key.get(), nullptr, 1);
    return 0;
}

}  // namespace shoal::client
