#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "channel/ed25519.hpp"
#include "channel/root.hpp"
#include "channel/wave.hpp"

namespace shoal::channel {

/// Which release of a channel is the current one. It is signed and written as a mutable item of BEP 44 with
/// the channel's name as salt, so that any way can carry it, the DHT too. It is one of BEP 46 as well:
/// standard clients find the torrent that everybody has by it.
struct Head {
    std::string channel;
    std::int64_t sequence = 1;  ///< "seq" of BEP 44; the highest one wins
    std::int64_t release = 1;   ///< number of the release
    Sha256 digest{};            ///< of the release's bytes
    UnixSeconds expires = 0;
    std::optional<Wave> wave = std::nullopt;  ///< none: it is everybody's
    /// "ih" of BEP 46: the torrent of the release that no wave has to reach first; none: there is none, or it
    /// is v2 alone.
    std::optional<InfoHash> info_hash = std::nullopt;

    [[nodiscard]] ReleaseName newest() const { return {release, digest}; }
    /// Has `release` to wait for its wave, on some hosts?
    [[nodiscard]] bool staged() const { return wave && wave->share < kBuckets; }
    bool operator==(const Head&) const = default;
};

struct SignedHead {
    Head head;
    Ed25519Public key{};
    Signature signature{};
    std::string value{};  ///< "v" of BEP 44: the signed bytes, of which `head` is the parsed form
};

/// The limit that BEP 44 sets to "v".
inline constexpr std::size_t kMaxItemValue = 1000;
/// A head without a wave needs less than a fifth of it.
inline constexpr std::size_t kMaxHeadBytes = kMaxItemValue;

/// What a mutable item's signature is over: "4:salt..3:seqi..e1:v.." of BEP 44.
/// @param value  bencoded
std::string signed_message(std::string_view salt, std::int64_t sequence, std::string_view value);
/// A mutable item: a dictionary with the keys k, salt, seq, sig and v of BEP 44.
/// @param value  bencoded
std::string write_item(const Ed25519Public& key, std::string_view salt, std::int64_t sequence,
                       std::string_view value, const Signature& signature);

/// Throws Error (kUsage) for a head that read_head() would refuse.
SignedHead sign_head(const Head& head, const SecretKey& key);
/// As write_item(). Less than 1,000 bytes.
std::string write_head(const SignedHead& head);
/// Is this item meant as a head? Others need not be read as one.
bool claims_to_be_head(std::string_view item);
/// Its form only; see head_problem() and Ratchet. Throws Error (kRefused).
SignedHead read_head(std::string_view bytes, std::string_view source);

/// By which standard clients follow the heads that this key signs (BEP 46).
std::string magnet_of(const Ed25519Public& key, std::string_view channel);

/// Why a head is not one that the root's head keys have signed for its channel; empty where it is. Expiry and
/// sequence are the Ratchet's.
std::string head_problem(const SignedHead& head, const Root& root);

}  // namespace shoal::channel
