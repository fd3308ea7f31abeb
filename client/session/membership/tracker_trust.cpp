#include "client/session/membership/tracker_trust.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>

#include <array>

#include "common/fleet/derived_certificate.hpp"
#include "common/net/fleet_tls.hpp"
#include "common/text/text.hpp"

namespace shoal::client {
namespace {

bool names_fleet_tracker(const X509* certificate) {
    std::array<char, fleet_tls::kTrackerSubject.size() + 2> name{};
    X509_NAME_get_text_by_NID(X509_get_subject_name(certificate), NID_commonName, name.data(), name.size());
    return name.data() == fleet_tls::kTrackerSubject;
}

}  // namespace

void TrackerTrust::apply_to(SSL_CTX* https) {
    SSL_CTX_set_cert_verify_callback(https, verify, this);
}

void TrackerTrust::update(const Membership& membership) {
    hosts_.clear();
    authorities_.reset(X509_STORE_new(), X509_STORE_free);
    fleet::require_openssl(authorities_ != nullptr);
    std::string pem;
    for (const std::string& url : membership.trackers) {
        const std::string own = membership.tracker_authorities(url);
        if (own.empty()) continue;
        pem = own;
        hosts_.insert(lower_case(fleet_tls::host_of(url)));
    }
    const std::unique_ptr<BIO, decltype(&BIO_free)> text(BIO_new_mem_buf(pem.c_str(), -1), BIO_free);
    while (X509* const authority = PEM_read_bio_X509(text.get(), nullptr, nullptr, nullptr)) {
        X509_STORE_add_cert(authorities_.get(), authority);
        X509_free(authority);
    }
    ERR_clear_error();  // the end of the text counts as an error
}

int TrackerTrust::verify(X509_STORE_CTX* check, void* self) {
    const auto& trust = *static_cast<const TrackerTrust*>(self);
    const auto* const connection =
        static_cast<const SSL*>(X509_STORE_CTX_get_ex_data(check, SSL_get_ex_data_X509_STORE_CTX_idx()));
    const char* const host = SSL_get_servername(connection, TLSEXT_NAMETYPE_host_name);
    X509* const certificate = X509_STORE_CTX_get0_cert(check);
    if (host == nullptr || !trust.hosts_.contains(host) || !names_fleet_tracker(certificate))
        return X509_verify_cert(check);
    const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> own(X509_STORE_CTX_new(),
                                                                              X509_STORE_CTX_free);
    if (own != nullptr &&
        X509_STORE_CTX_init(own.get(), trust.authorities_.get(), certificate,
                            X509_STORE_CTX_get0_untrusted(check)) == 1 &&
        X509_verify_cert(own.get()) == 1)
        return 1;
    // Asio reports the oldest error of the queue.
    ERR_clear_error();
    ERR_raise(ERR_LIB_SSL, SSL_R_CALLBACK_FAILED);
    X509_STORE_CTX_set_error(check, X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY);
    return 0;
}

}  // namespace shoal::client
