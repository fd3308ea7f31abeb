#pragma once

#include <openssl/ssl.h>

#include <memory>
#include <set>
#include <string>

#include "client/swarm/membership.hpp"

namespace shoal::client {

/// Part of the error with which TrackerTrust refuses the certificate of a tracker with other secrets.
inline constexpr const char* kOtherSecretReason = "callback failed";

/// Makes libtorrent's announces accept the certificates that a fleet's trackers derive from its secrets. Web
/// seeds and other servers are verified as before. Belongs to the network thread.
class TrackerTrust {
  public:
    /// This object must outlive the handshakes of that context.
    void apply_to(SSL_CTX* https);
    void update(const Membership& membership);

  private:
    static int verify(X509_STORE_CTX* check, void* self);

    std::set<std::string> hosts_;
    std::shared_ptr<X509_STORE> authorities_;
};

}  // namespace shoal::client
