#include "common/fleet/fleet.hpp"

#include <openssl/crypto.h>
#include <openssl/rand.h>

#include <algorithm>
#include <array>
#include <utility>

#include "common/base/digest.hpp"
#include "common/base/error.hpp"
#include "common/fleet/secret_text.hpp"
#include "common/fleet/tracker_certificate.hpp"
#include "common/net/fleet_tls.hpp"
#include "common/text/base64.hpp"
#include "common/text/hex.hpp"
#include "common/text/text.hpp"

namespace shoal::fleet {
namespace {

std::string random_hex() {
    std::array<unsigned char, 32> block{};
    if (RAND_bytes(block.data(), static_cast<int>(block.size())) != 1)
        throw Error(ExitCode::kFailed, "OpenSSL", "it has no random numbers");
    return hex(std::string(block.begin(), block.end()));
}

/// Both arguments are concatenated keys.
bool have_common_key(std::string_view sent, std::string_view own) {
    if (sent.size() % kKeyLength != 0 || sent.size() > kMaxSecrets * kKeyLength) return false;
    bool found = false;
    for (std::size_t i = 0; i < sent.size(); i += kKeyLength)
        for (std::size_t j = 0; j < own.size(); j += kKeyLength)
            found = same_secret(sent.substr(i, kKeyLength), own.substr(j, kKeyLength)) || found;
    return found;
}

}  // namespace

bool same_secret(std::string_view one, std::string_view other) {
    return one.size() == other.size() && CRYPTO_memcmp(one.data(), other.data(), one.size()) == 0;
}

Fleet::Fleet(FleetFile file, int version) : file_(std::move(file)), version_(version) {
    for (const std::string& secret : file_.secrets) {
        peer_keys_.push_back(hmac_sha256(secret, "shoal fleet 1 peer"));
        announce_key_ += hex(hmac_sha256(secret, "shoal fleet 1 announce")).substr(0, kKeyLength);
        api_token_ += hex(hmac_sha256(secret, "shoal fleet 1 api")).substr(0, kKeyLength);
    }
}

bool Fleet::is_own_tracker(std::string_view url) const {
    const std::string origin = url_origin(url);
    return std::ranges::any_of(file_.trackers,
                               [&](const std::string& own) { return url_origin(own) == origin; });
}

std::string Fleet::announce_url(std::string_view url) const {
    const std::string origin = url_origin(url);
    const std::string own = origin.starts_with("udp:") ? "http" + origin.substr(3) : origin;
    if (!is_own_tracker(own)) return {};
    return (file_.tls ? fleet_tls::over_tls(own) : origin) + "/announce/" + announce_key_;
}

std::string Fleet::authorities_for(std::string_view url) const {
    const std::string origin = url_origin(fleet_tls::over_tls(url));
    const bool is_derived =
        file_.tls && std::ranges::any_of(file_.trackers, [&](const std::string& own) {
            return own.starts_with("http:") && url_origin(fleet_tls::over_tls(own)) == origin;
        });
    if (!is_derived) return {};
    std::call_once(authorities_->made, [this] { authorities_->pem = tracker_authorities(file_); });
    return authorities_->pem;
}

bool Fleet::accepts_announce(std::string_view key, const IpAddress& source) const {
    return have_common_key(key, announce_key_) ||
           std::ranges::any_of(file_.clients, [&](const StandardClient& client) {
               return client.address.contains(source) && same_secret(key, client.key);
           });
}

std::vector<std::string> Fleet::fingerprints() const {
    std::vector<std::string> all;
    all.reserve(peer_keys_.size());
    for (const std::string& key : peer_keys_)
        all.push_back(sha256_hex((file_.tls ? "shoal fingerprint with TLS " : "shoal fingerprint ") + key));
    return all;
}

std::string Fleet::mark() const {
    std::vector<std::string> traits = peer_keys_;
    if (!file_.operator_token_sha256.empty()) traits.push_back(file_.operator_token_sha256);
    // The first key is the one that `shoal init` made. Several fleets may trust the others.
    if (!file_.root_keys.empty()) traits.push_back(file_.root_keys.front());
    std::string mark;
    for (const std::string& trait : traits) mark += sha256_hex("shoal mark " + trait).substr(0, kKeyLength);
    return mark;
}

bool Fleet::has_mark(std::string_view mark) const {
    const std::string own = this->mark();
    for (std::size_t at = 0; at < own.size(); at += kKeyLength)
        if (mark.contains(own.substr(at, kKeyLength))) return true;
    return false;
}

Bearer Fleet::bearer_of(std::string_view token) const {
    if (token.empty()) return Bearer::kUnknown;
    if (have_common_key(token, api_token_)) return Bearer::kHost;
    const std::string digest = sha256_hex(token);
    if (same_secret(digest, file_.operator_token_sha256)) return Bearer::kOperator;
    for (const auto& [name, publisher] : file_.publishers)
        if (same_secret(digest, publisher)) return Bearer::kPublisher;
    return same_secret(digest, file_.read_token_sha256) ? Bearer::kReader : Bearer::kUnknown;
}

Authorization parse_authorization(std::string_view header) {
    const std::string_view scheme = take_until(header, ' ');
    if (equal_ignoring_case(scheme, "Bearer")) return {std::string(header), false};
    if (!equal_ignoring_case(scheme, "Basic")) return {};
    const std::string pair = decode_base64(header).value_or("");
    const std::size_t colon = pair.find(':');
    return {colon == std::string::npos ? pair : pair.substr(colon + 1), true};
}

std::string new_secret() {
    return std::string(kSecretPrefix) + random_hex();
}

std::string new_announce_key() {
    return random_hex().substr(0, kKeyLength);
}

}  // namespace shoal::fleet
