#include "common/fleet/derived_certificate.hpp"

#include <openssl/evp.h>
#include <openssl/x509v3.h>

#include "common/base/error.hpp"

namespace shoal::fleet {
namespace {

const unsigned char* unsigned_data(std::string_view bytes) {
    return reinterpret_cast<const unsigned char*>(bytes.data());
}

void set_common_name(X509_NAME* name, const std::string& text) {
    require_openssl(X509_NAME_add_entry_by_NID(name, NID_commonName, V_ASN1_UTF8STRING, unsigned_data(text),
                                               -1, -1, 0) == 1);
}

}  // namespace

void require_openssl(bool succeeded) {
    if (!succeeded) throw Error(ExitCode::kFailed, "OpenSSL", "it cannot provide Ed25519 and TLS 1.3");
}

NamedKey::NamedKey(const std::string& seed, std::string common_name)
    : pair(EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, unsigned_data(seed), seed.size()),
           EVP_PKEY_free),
      name(std::move(common_name)) {
    require_openssl(pair != nullptr);
}

std::shared_ptr<X509> certify(const NamedKey& subject, const NamedKey& issuer,
                              std::initializer_list<Extension> extensions) {
    std::shared_ptr<X509> owner(X509_new(), X509_free);
    X509* const certificate = owner.get();
    require_openssl(certificate != nullptr);
    set_common_name(X509_get_subject_name(certificate), subject.name);
    set_common_name(X509_get_issuer_name(certificate), issuer.name);
    require_openssl(X509_set_version(certificate, X509_VERSION_3) == 1 &&
                    ASN1_INTEGER_set(X509_get_serialNumber(certificate), 1) == 1 &&
                    ASN1_TIME_set_string(X509_getm_notBefore(certificate), "700101000000Z") == 1 &&
                    // This date means no expiry (RFC 5280, section 4.1.2.5).
                    ASN1_TIME_set_string(X509_getm_notAfter(certificate), "99991231235959Z") == 1 &&
                    X509_set_pubkey(certificate, subject.pair.get()) == 1);
    X509V3_CTX context;
    X509V3_set_ctx(&context, nullptr, certificate, nullptr, nullptr, 0);
    for (const auto& [nid, value] : extensions) {
        const std::unique_ptr<X509_EXTENSION, decltype(&X509_EXTENSION_free)> extension(
            X509V3_EXT_conf_nid(nullptr, &context, nid, value.c_str()), X509_EXTENSION_free);
        require_openssl(extension != nullptr && X509_add_ext(certificate, extension.get(), -1) == 1);
    }
    require_openssl(X509_sign(certificate, issuer.pair.get(), nullptr) > 0);
    return owner;
}

}  // namespace shoal::fleet
