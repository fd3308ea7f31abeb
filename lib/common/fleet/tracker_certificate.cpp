#include "common/fleet/tracker_certificate.hpp"
#include "common/base/digest.hpp"

#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include "common/fleet/derived_certificate.hpp"
#include "common/net/fleet_tls.hpp"
#include "common/text/hex.hpp"

namespace shoal::fleet {
namespace {

class PemWriter {
  public:
    void add(const std::shared_ptr<X509>& certificate) {
        require_openssl(PEM_write_bio_X509(bio_.get(), certificate.get()) == 1);
    }
    void add(const NamedKey& key) {
        require_openssl(
            PEM_write_bio_PrivateKey(bio_.get(), key.pair.get(), nullptr, nullptr, 0, nullptr, nullptr) == 1);
    }
    [[nodiscard]] std::string text() const {
        std::string all(BIO_ctrl_pending(bio_.get()), '\0');
        BIO_read(bio_.get(), all.data(), static_cast<int>(all.size()));
        return all;
    }

  private:
    std::unique_ptr<BIO, decltype(&BIO_free)> bio_{BIO_new(BIO_s_mem()), BIO_free};
};

NamedKey authority_of(const std::string& secret) {
    return {hmac_sha256(secret, "shoal fleet 1 authority key"),
            "shoal fleet " + hex(hmac_sha256(secret, "shoal fleet 1 authority name")).substr(0, kKeyLength)};
}

/// Strict verifiers require key identifiers. An authority's are the 16 bytes at the end of its name.
std::string key_id(const NamedKey& authority) {
    return authority.name.substr(authority.name.size() - kKeyLength);
}

Extension issued_by(const NamedKey& authority) {
    return {NID_authority_key_identifier, "DER:30128010" + key_id(authority)};
}

std::shared_ptr<X509> certify_authority(const NamedKey& subject, const NamedKey& issuer) {
    return certify(subject, issuer,
                   {{NID_basic_constraints, "critical,CA:TRUE"},
                    {NID_key_usage, "critical,keyCertSign"},
                    {NID_subject_key_identifier, key_id(subject)},
                    issued_by(issuer)});
}

/// For other programs than shoal, which needs no name.
std::string alternative_names(const FleetFile& file) {
    std::string names = "DNS:localhost,IP:127.0.0.1";
    for (const std::string& url : file.trackers) {
        const std::string_view host = fleet_tls::host_of(url);
        if (!host.empty()) names.append(IpAddress::parse(host) ? ",IP:" : ",DNS:").append(host);
    }
    return names;
}

}  // namespace

std::string tracker_authorities(const FleetFile& file) {
    PemWriter pem;
    for (const std::string& secret : file.secrets) {
        const NamedKey authority = authority_of(secret);
        pem.add(certify_authority(authority, authority));
    }
    return pem.text();
}

std::string tracker_identity(const FleetFile& file) {
    const NamedKey tracker(hmac_sha256(file.secrets.back(), "shoal fleet 1 tracker key"),
                           std::string(fleet_tls::kTrackerSubject));
    PemWriter pem;
    pem.add(tracker);
    const NamedKey newest = authority_of(file.secrets.back());
    pem.add(certify(tracker, newest, {{NID_subject_alt_name, alternative_names(file)}, issued_by(newest)}));
    for (std::size_t newer = file.secrets.size() - 1; newer > 0; --newer)
        pem.add(certify_authority(authority_of(file.secrets[newer]), authority_of(file.secrets[newer - 1])));
    return pem.text();
}

}  // namespace shoal::fleet
