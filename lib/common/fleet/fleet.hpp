#pragma once

#include <cstddef>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "common/fleet/fleet_file.hpp"

namespace shoal::fleet {

/// The holder of a token.
enum class Bearer { kUnknown, kReader, kHost, kPublisher, kOperator };

/// The credentials that follow from a fleet file. Immutable.
///
/// Each secret yields a peer key, an announce key and an API token, as HMAC-SHA-256 of three labels. A host
/// sends the keys of all its secrets, and one match is enough. Any two files with a secret in common
/// therefore work together, in whatever order they are distributed. All comparisons take constant time.
class Fleet {
  public:
    /// With an empty FleetFile, nothing is accepted.
    /// @param version  counts the files that this process has read
    Fleet(FleetFile file, int version);

    [[nodiscard]] const FleetFile& file() const { return file_; }
    [[nodiscard]] int version() const { return version_; }
    [[nodiscard]] const std::vector<std::string>& peer_keys() const { return peer_keys_; }
    /// Values that reveal no secret. Two hosts can be peers if they have one in common.
    [[nodiscard]] std::vector<std::string> fingerprints() const;
    /// Names the fleet in stored state, and reveals no secret. Empty for an empty FleetFile.
    [[nodiscard]] std::string mark() const;
    /// Whether this is the mark() of a file of the same fleet, whichever secrets and tokens were replaced.
    [[nodiscard]] bool has_mark(std::string_view mark) const;
    /// What a host sends as "Authorization: Bearer".
    [[nodiscard]] const std::string& api_token() const { return api_token_; }

    /// Whether the URL has the scheme, host and port of one of the trackers.
    [[nodiscard]] bool is_own_tracker(std::string_view url) const;
    /// The URL with the announce key, or an empty string for a tracker outside the fleet. A udp:// URL
    /// belongs to the http:// tracker with the same host and port. With TLS, the result is an https:// URL.
    [[nodiscard]] std::string announce_url(std::string_view url) const;
    /// With TLS, a tracker that the file names by an http:// URL has a certificate that follows from the
    /// secrets. Returns its authorities as PEM, and an empty string for any other server.
    [[nodiscard]] std::string authorities_for(std::string_view url) const;

    [[nodiscard]] bool accepts_announce(std::string_view key, const IpAddress& source) const;
    [[nodiscard]] Bearer bearer_of(std::string_view token) const;

  private:
    struct Authorities {
        std::once_flag made;
        std::string pem;
    };

    FleetFile file_;
    int version_;
    std::vector<std::string> peer_keys_;
    std::string announce_key_;
    std::string api_token_;
    std::shared_ptr<Authorities> authorities_ = std::make_shared<Authorities>();
};

/// Takes the same time wherever the two differ.
bool same_secret(std::string_view one, std::string_view other);

/// The token in an Authorization header.
struct Authorization {
    std::string token;   ///< empty: the header has none
    bool basic = false;  ///< it was the password of Basic authentication, as a browser sends it
};
Authorization parse_authorization(std::string_view header);

/// These two throw Error (kFailed) if the system has no randomness.
std::string new_secret();
std::string new_announce_key();

}  // namespace shoal::fleet
