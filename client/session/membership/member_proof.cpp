#include "client/session/membership/member_proof.hpp"

#include <openssl/crypto.h>

#include <array>
#include <cstddef>

#include "common/base/digest.hpp"

namespace shoal::client {
namespace {

constexpr std::size_t kTagBytes = 16;  // half of the digest, as RFC 2104 allows
constexpr std::size_t kMaxTags = 32;

std::string proof_tag(const std::string& key, const std::string& message) {
    return hmac_sha256(key, message).substr(0, kTagBytes);
}

std::array<std::string, 2> proof_tags(const std::string& key, const ConnectionEnds& ends, Prover prover) {
    const std::string start = "shoal member 1" + std::string(1, static_cast<char>(prover)) +
                              ends.caller.peer_id + ends.listener.peer_id;
    return {proof_tag(key, start + 'c' + ends.caller.endpoint.to_string()),
            proof_tag(key, start + 'l' + ends.listener.endpoint.to_string())};
}

bool contains_tag(std::string_view proof, const std::string& tag) {
    for (std::size_t at = 0; at + kTagBytes <= proof.size(); at += kTagBytes)
        if (CRYPTO_memcmp(proof.data() + at, tag.data(), kTagBytes) == 0) return true;
    return false;
}

}  // namespace

std::string member_proof(const std::vector<std::string>& keys, const ConnectionEnds& ends, Prover prover) {
    std::string proof;
    for (const std::string& key : keys)
        for (const std::string& tag : proof_tags(key, ends, prover)) proof += tag;
    return proof;
}

std::vector<std::string> proven_keys(std::string_view proof, const std::vector<std::string>& keys,
                                     const ConnectionEnds& ends, Prover prover) {
    proof = proof.substr(0, kMaxTags * kTagBytes);
    std::vector<std::string> proven;
    for (const std::string& key : keys) {
        const auto tags = proof_tags(key, ends, prover);
        if (contains_tag(proof, tags[0]) || contains_tag(proof, tags[1])) proven.push_back(key);
    }
    return proven;
}

}  // namespace shoal::client
