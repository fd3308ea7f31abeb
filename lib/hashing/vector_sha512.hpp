#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

#include "hashing/vector_sha.hpp"

/// SHA-512 with one message in each 64-bit lane of a vector. `V::Vector` is a vector type of the compiler,
/// which chooses the instructions. As in vector_sha.hpp, each user instantiates it with a type of its own
/// file.
namespace shoal::hashing {

template <typename V>
struct VectorSha512 {
    using Vector = typename V::Vector;
    static constexpr std::size_t kLanes = sizeof(Vector) / sizeof(std::uint64_t);

    /// Word w of lane l is states[w * kLanes + l]. A block has 128 bytes.
    static SHOAL_INLINE void compress(std::uint64_t* states, const std::byte* const* data,
                                      std::size_t blocks) {
        Vector sum[8];
        __builtin_memcpy(sum, states, sizeof sum);
        for (std::size_t block = 0; block < blocks; ++block) {
            Vector w[80];
            for (std::size_t i = 0; i < 16; ++i)
                load(w[i], data, (block * 16 + i) * 8, std::make_index_sequence<kLanes>{});
            for (std::size_t i = 16; i < 80; ++i) {
                const Vector x = w[i - 15];
                const Vector y = w[i - 2];
                w[i] = w[i - 16] + w[i - 7] + ((x >> 1 | x << 63) ^ (x >> 8 | x << 56) ^ x >> 7) +
                       ((y >> 19 | y << 45) ^ (y >> 61 | y << 3) ^ y >> 6);
            }
            Vector s[8] = {sum[0], sum[1], sum[2], sum[3], sum[4], sum[5], sum[6], sum[7]};
            for (std::size_t i = 0; i < 80; i += 8)
                rounds(s, w + i, kSha512Constants + i, std::make_index_sequence<8>{});
            for (std::size_t i = 0; i < 8; ++i) sum[i] += s[i];
        }
        __builtin_memcpy(states, sum, sizeof sum);
    }

  private:
    static SHOAL_INLINE std::uint64_t big_endian(const std::byte* bytes) {
        std::uint64_t word = 0;
        __builtin_memcpy(&word, bytes, sizeof word);
        return __builtin_bswap64(word);
    }

    template <std::size_t... Lane>
    static SHOAL_INLINE void load(Vector& words, const std::byte* const* data, std::size_t offset,
                                  std::index_sequence<Lane...>) {
        words = Vector{big_endian(data[Lane] + offset)...};
    }

    template <std::size_t Round>
    static SHOAL_INLINE void round(Vector* s, const Vector& word, std::uint64_t constant) {
        // The roles move by one each round instead of the values.
        const Vector a = s[(8 - Round) % 8];
        const Vector b = s[(9 - Round) % 8];
        const Vector c = s[(10 - Round) % 8];
        Vector& d = s[(11 - Round) % 8];
        const Vector e = s[(12 - Round) % 8];
        const Vector f = s[(13 - Round) % 8];
        const Vector g = s[(14 - Round) % 8];
        Vector& h = s[(15 - Round) % 8];
        const Vector t = h + word + constant + (g ^ (e & (f ^ g))) +
                         ((e >> 14 | e << 50) ^ (e >> 18 | e << 46) ^ (e >> 41 | e << 23));
        d += t;
        h = t + (b ^ ((a ^ b) & (b ^ c))) + ((a >> 28 | a << 36) ^ (a >> 34 | a << 30) ^ (a >> 39 | a << 25));
    }

    template <std::size_t... Round>
    static SHOAL_INLINE void rounds(Vector* s, const Vector* words, const std::uint64_t* constants,
                                    std::index_sequence<Round...>) {
        (round<Round>(s, words[Round], constants[Round]), ...);
    }
};

}  // namespace shoal::hashing
