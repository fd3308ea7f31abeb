#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/net/ip_address.hpp"

/// Mutual challenge and response with HMAC-SHA-256, as in ISO/IEC 9798-4. The challenges are the two peer
/// ids, which libtorrent chooses at random for each connection. docs/dev/fan-out.md has the format.
namespace shoal::client {

/// One end of a connection.
struct ConnectionEnd {
    std::string peer_id;  ///< 20 bytes
    Endpoint endpoint;
};

/// A connection as one of its ends sees it.
struct ConnectionEnds {
    ConnectionEnd caller;
    ConnectionEnd listener;
};

enum class Prover : char { kCaller = 'c', kListener = 'l' };

/// The key of the proof in the extended handshake.
inline constexpr const char* kProofKey = "shoal_member";

/// Returns two tags for each key: one covers the caller's endpoint and one the listener's. Either is
/// enough, so address translation at one end does no harm. Someone who relays between two members has
/// replaced both endpoints, and so cannot use the proof.
std::string member_proof(const std::vector<std::string>& keys, const ConnectionEnds& ends, Prover prover);

/// Returns those of `keys` that the sender of `proof` has.
std::vector<std::string> proven_keys(std::string_view proof, const std::vector<std::string>& keys,
                                     const ConnectionEnds& ends, Prover prover);

}  // namespace shoal::client
