// Compiled with -msha -msse4.1; called only where the processor has both. One message keeps the SHA unit
// waiting for its own last result (6 clocks for four rounds of SHA-1, of which the unit is busy 2); more of
// them fill those gaps. Never -mavx: 256-bit instructions among these made a Zen 3 a hundred times slower.
// On that processor a fifth lane gains nothing, and neither does the VEX encoding.
#include <immintrin.h>

#include <utility>

#include "hashing/round_constants.hpp"
#include "hashing/x86_kernels.hpp"

namespace shoal::hashing {
namespace {

#define SHOAL_INLINE inline __attribute__((always_inline))

SHOAL_INLINE __m128i load(const void* from) {
    return _mm_loadu_si128(static_cast<const __m128i*>(from));
}

/// Calls `step<0>()` to `step<kCount - 1>()`. g++ -O2 does not unroll a loop over the lanes, and then keeps
/// their state in memory instead of registers.
template <std::size_t kCount, typename Step>
SHOAL_INLINE void unrolled(const Step& step) {
    [&]<std::size_t... I>(std::index_sequence<I...>) {
        (step.template operator()<I>(), ...);
    }
    (std::make_index_sequence<kCount>{});
}

/// For data that is not in the cache. A prefetch beyond the end of the data never faults.
SHOAL_INLINE void prefetch_after(const std::byte* block) {
    constexpr std::size_t kDistance = 1024;
    __builtin_prefetch(block + kDistance);
}

struct Sha1Lane {
    __m128i abcd;
    __m128i e;  // in a group of rounds: abcd as it was before the last group
    __m128i w[4];
};

/// Four rounds of one lane. Words 4G to 4G+3 are in w[G % 4].
template <std::size_t G>
SHOAL_INLINE void sha1_group(Sha1Lane& lane, const std::byte* data) {
    __m128i& w = lane.w[G % 4];
    if constexpr (G < 4) {
        const __m128i reversed = _mm_set_epi8(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15);
        w = _mm_shuffle_epi8(load(data + 16 * G), reversed);
    } else {
        w = _mm_sha1msg2_epu32(_mm_xor_si128(_mm_sha1msg1_epu32(w, lane.w[(G + 1) % 4]), lane.w[(G + 2) % 4]),
                               lane.w[(G + 3) % 4]);
    }
    const __m128i e = G == 0 ? _mm_add_epi32(lane.e, w) : _mm_sha1nexte_epu32(lane.e, w);
    lane.e = lane.abcd;
    lane.abcd = _mm_sha1rnds4_epu32(lane.abcd, e, G / 5);
}

struct Sha256Lane {
    __m128i abef;
    __m128i cdgh;
    __m128i w[4];
};

/// Four rounds of one lane. Each word is read and mixed as late as its rounds allow, so that few are alive at
/// a time: four lanes need more registers than there are.
template <std::size_t G>
SHOAL_INLINE void sha256_group(Sha256Lane& lane, const std::byte* data) {
    __m128i& w = lane.w[G % 4];
    __m128i& next = lane.w[(G + 1) % 4];
    __m128i& before = lane.w[(G + 3) % 4];
    if constexpr (G < 4) {
        const __m128i big_endian = _mm_set_epi8(12, 13, 14, 15, 8, 9, 10, 11, 4, 5, 6, 7, 0, 1, 2, 3);
        w = _mm_shuffle_epi8(load(data + 16 * G), big_endian);
    }
    const __m128i message = _mm_add_epi32(w, load(kSha256Constants + 4 * G));
    lane.cdgh = _mm_sha256rnds2_epu32(lane.cdgh, lane.abef, message);
    if constexpr (G >= 3 && G < 15) {
        next = _mm_sha256msg2_epu32(_mm_add_epi32(next, _mm_alignr_epi8(w, before, 4)), w);
    }
    lane.abef = _mm_sha256rnds2_epu32(lane.abef, lane.cdgh, _mm_shuffle_epi32(message, 0x0e));
    if constexpr (G >= 1 && G < 13) before = _mm_sha256msg1_epu32(before, w);
}

/// Word `index` of one lane after the other.
template <std::size_t kLanes>
struct States {
    std::uint32_t* words;

    [[nodiscard]] SHOAL_INLINE int get(std::size_t index, std::size_t lane) const {
        return static_cast<int>(words[index * kLanes + lane]);
    }
    SHOAL_INLINE void set(std::size_t index, std::size_t lane, int value) const {
        words[index * kLanes + lane] = static_cast<std::uint32_t>(value);
    }
};

}  // namespace

template <std::size_t kLanes>
[[gnu::flatten]] void compress_sha1_ni(std::uint32_t* words, const std::byte* const* data,
                                       std::size_t blocks) {
    const States<kLanes> states{words};
    Sha1Lane lanes[kLanes];
    for (std::size_t i = 0; i < kLanes; ++i) {
        // The instructions want a in the highest word.
        lanes[i].abcd = _mm_set_epi32(states.get(0, i), states.get(1, i), states.get(2, i), states.get(3, i));
        lanes[i].e = _mm_set_epi32(states.get(4, i), 0, 0, 0);
    }
    for (std::size_t offset = 0; offset < blocks * 64; offset += 64) {
        __m128i abcd_before[kLanes];
        __m128i e_before[kLanes];
        unrolled<kLanes>([&]<std::size_t L>() {
            abcd_before[L] = lanes[L].abcd;
            e_before[L] = lanes[L].e;
            prefetch_after(data[L] + offset);
        });
        unrolled<20 * kLanes>(
            [&]<std::size_t I>() { sha1_group<I / kLanes>(lanes[I % kLanes], data[I % kLanes] + offset); });
        unrolled<kLanes>([&]<std::size_t L>() {
            lanes[L].abcd = _mm_add_epi32(lanes[L].abcd, abcd_before[L]);
            lanes[L].e = _mm_sha1nexte_epu32(lanes[L].e, e_before[L]);
        });
    }
    for (std::size_t i = 0; i < kLanes; ++i) {
        states.set(0, i, _mm_extract_epi32(lanes[i].abcd, 3));
        states.set(1, i, _mm_extract_epi32(lanes[i].abcd, 2));
        states.set(2, i, _mm_extract_epi32(lanes[i].abcd, 1));
        states.set(3, i, _mm_extract_epi32(lanes[i].abcd, 0));
        states.set(4, i, _mm_extract_epi32(lanes[i].e, 3));
    }
}

template <std::size_t kLanes>
[[gnu::flatten]] void compress_sha256_ni(std::uint32_t* words, const std::byte* const* data,
                                         std::size_t blocks) {
    const States<kLanes> states{words};
    Sha256Lane lanes[kLanes];
    for (std::size_t i = 0; i < kLanes; ++i) {
        lanes[i].abef = _mm_set_epi32(states.get(0, i), states.get(1, i), states.get(4, i), states.get(5, i));
        lanes[i].cdgh = _mm_set_epi32(states.get(2, i), states.get(3, i), states.get(6, i), states.get(7, i));
    }
    for (std::size_t offset = 0; offset < blocks * 64; offset += 64) {
        __m128i abef_before[kLanes];
        __m128i cdgh_before[kLanes];
        unrolled<kLanes>([&]<std::size_t L>() {
            abef_before[L] = lanes[L].abef;
            cdgh_before[L] = lanes[L].cdgh;
            prefetch_after(data[L] + offset);
        });
        unrolled<16 * kLanes>(
            [&]<std::size_t I>() { sha256_group<I / kLanes>(lanes[I % kLanes], data[I % kLanes] + offset); });
        unrolled<kLanes>([&]<std::size_t L>() {
            lanes[L].abef = _mm_add_epi32(lanes[L].abef, abef_before[L]);
            lanes[L].cdgh = _mm_add_epi32(lanes[L].cdgh, cdgh_before[L]);
        });
    }
    for (std::size_t i = 0; i < kLanes; ++i) {
        states.set(0, i, _mm_extract_epi32(lanes[i].abef, 3));
        states.set(1, i, _mm_extract_epi32(lanes[i].abef, 2));
        states.set(2, i, _mm_extract_epi32(lanes[i].cdgh, 3));
        states.set(3, i, _mm_extract_epi32(lanes[i].cdgh, 2));
        states.set(4, i, _mm_extract_epi32(lanes[i].abef, 1));
        states.set(5, i, _mm_extract_epi32(lanes[i].abef, 0));
        states.set(6, i, _mm_extract_epi32(lanes[i].cdgh, 1));
        states.set(7, i, _mm_extract_epi32(lanes[i].cdgh, 0));
    }
}

template void compress_sha1_ni<2>(std::uint32_t*, const std::byte* const*, std::size_t);
template void compress_sha1_ni<4>(std::uint32_t*, const std::byte* const*, std::size_t);
template void compress_sha256_ni<2>(std::uint32_t*, const std::byte* const*, std::size_t);
template void compress_sha256_ni<4>(std::uint32_t*, const std::byte* const*, std::size_t);

}  // namespace shoal::hashing
