#pragma once

#include <cstdint>

#include "client/policy/types.hpp"

namespace shoal::policy {

/// The finaliser of splitmix64: every bit of the input moves every bit of the result.
constexpr std::uint64_t mix_bits(std::uint64_t x) {
    x ^= x >> 30;
    x *= 0xbf58476d1ce4e5b9U;
    x ^= x >> 27;
    x *= 0x94d049bb133111ebU;
    return x ^ (x >> 31);
}

/// Rendezvous hashing (Thaler and Ravishankar, 1998): a piece belongs to the host with the greatest weight.
/// Hosts agree upon that without a message, and a host that comes or goes moves only its own share.
constexpr std::uint64_t rendezvous_weight(std::uint64_t host, PieceIndex piece) {
    return mix_bits(mix_bits(host) + 0x9e3779b97f4a7c15U * (piece + 1ULL));
}

}  // namespace shoal::policy
