#pragma once

#include <openssl/types.h>

#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

/// Ed25519 keys and certificates that follow from a secret. They are the same on all hosts, and valid
/// whatever a clock says. The functions throw Error (kFailed) if OpenSSL fails.
namespace shoal::fleet {

void require_openssl(bool succeeded);

struct NamedKey {
    /// @param seed  32 bytes
    NamedKey(const std::string& seed, std::string common_name);

    std::shared_ptr<EVP_PKEY> pair;
    std::string name;
};

/// An extension's NID, and its value as in x509v3_config(5).
using Extension = std::pair<int, std::string>;

std::shared_ptr<X509> certify(const NamedKey& subject, const NamedKey& issuer,
                              std::initializer_list<Extension> extensions = {});

}  // namespace shoal::fleet
