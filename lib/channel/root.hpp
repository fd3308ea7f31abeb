#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "channel/host_rules.hpp"
#include "channel/minisign.hpp"

namespace shoal::channel {

using UnixSeconds = std::int64_t;

/// Whom a channel's followers believe. Signed by offline keys, as the root role of The Update Framework.
struct Root {
    std::string name;           ///< of the channel; see name_problem()
    std::int64_t version = 1;   ///< each root of a channel has one more than the last
    UnixSeconds expires = 0;    ///< of the root itself
    std::int64_t lifetime = 0;  ///< seconds for which a head is good, unless its publisher says otherwise
    std::int64_t keep =
        3;  ///< releases that a follower keeps; at least 2, the current one and the one before
    std::vector<std::string> trackers;  ///< where heads are found, in the order in which they are tried
    // Sorted by key, each key once.
    std::vector<PublicKey> root_keys;     ///< sign roots
    std::vector<PublicKey> publish_keys;  ///< sign releases
    std::vector<PublicKey> head_keys;     ///< sign heads: which release is the current one
    std::int64_t threshold = 1;           ///< how many of `root_keys` a root needs
    /// Not a part of the signed bytes: access_key_of() the first signature; empty while there is none.
    std::string access_key{};
    std::vector<HostRule> hosts{};  ///< which hosts of a fleet follow the channel by themselves
};

/// A root and who signed it: the content of a `.channel` file.
struct SignedRoot {
    Root root;
    std::string bytes;  ///< of the root, as they are signed
    std::vector<FileSignature> signatures;
};

inline constexpr std::size_t kMaxRootBytes = 64 * 1024;
/// Of a `.channel` file: with its signatures.
inline constexpr std::size_t kMaxChannelFileBytes = 4 * kMaxRootBytes;
/// How many roots before the newest one a tracker keeps, and a follower takes in a row.
inline constexpr std::size_t kMostEarlierRoots = 100;

/// A request to a tracker has the access keys of its channels in this header, separated by commas.
inline constexpr std::string_view kAccessKeysHeader = "shoal-channel-keys";
/// Returns 32 hex digits that prove the possession of a `.channel` file with this signature. Heads, releases
/// and public keys do not reveal them.
std::string access_key_of(const FileSignature& signature);

/// Signs with each of the keys. Throws Error (kUsage) for a root that read_signed_root() would refuse for
/// another reason than that keys have not signed yet.
SignedRoot sign_root(Root root, const std::vector<SecretKey>& keys);
void add_signature(SignedRoot& root, const SecretKey& key);
/// Those of the keys that have signed it.
std::vector<PublicKey> signers_of(const SignedRoot& root, const std::vector<PublicKey>& keys);

std::string write_signed_root(const SignedRoot& root);
/// Reads a `.channel` file and checks that as many of its own keys as it asks for have signed it. That is all
/// that can be known of a first root: who follows it trusts the way by which it came. Its expiry is not
/// looked at. Throws Error (kRefused).
SignedRoot read_signed_root(std::string_view bytes, std::string_view source);
/// The same whoever has signed it: see RootDraft.
SignedRoot read_unfinished_root(std::string_view bytes, std::string_view source);
/// The key that a RootDraft's file begins with where it is no `.channel` file.
inline constexpr std::string_view kFormerRoot = "former";

/// Throws Error (kRefused) unless `next` is of the same channel, and the next version.
void check_order(const Root& root, const Root& next);
/// The same, and as many of the old root's keys as that one asks for must have signed it: then it may take
/// the place of `root`.
void check_successor(const SignedRoot& root, const SignedRoot& next);

bool holds_key(const std::vector<PublicKey>& keys, const Ed25519Public& key);

}  // namespace shoal::channel
