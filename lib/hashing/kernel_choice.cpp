#include "hashing/kernel_choice.hpp"

#include <algorithm>
#include <array>
#include <chrono>

namespace shoal::hashing {
namespace {

/// Bytes per second in one short trial.
double measure(const LaneKernel& kernel) {
    using Clock = std::chrono::steady_clock;
    constexpr std::size_t kLaneBytes = 2048;
    constexpr auto kTrial = std::chrono::microseconds(25);
    alignas(64) const std::array<std::byte, kLaneBytes> data{};
    std::array<const std::byte*, kMaxLanes> pointers{};
    pointers.fill(data.data());
    alignas(64) std::array<std::uint32_t, 8 * kMaxLanes> states{};
    std::size_t bytes = 0;
    const auto start = Clock::now();
    Clock::duration elapsed{};
    do {
        kernel.compress(states.data(), pointers.data(), kLaneBytes / kCompressBytes);
        bytes += kLaneBytes * kernel.lanes;
        elapsed = Clock::now() - start;
    } while (elapsed < kTrial);
    return static_cast<double>(bytes) / std::chrono::duration<double>(elapsed).count();
}

/// The kernels take turns, so that a change of the clock rate or of the load affects all of them. The best
/// trial counts: the others met an interrupt, or vector units that were not yet powered.
KernelChoice measure_all(Algorithm algorithm) {
    constexpr int kTrials = 6;
    std::vector<KernelChoice::Measured> kernels;
    for (const LaneKernel& kernel : usable_kernels(algorithm)) kernels.push_back({kernel});
    for (int trial = 0; trial < kTrials; ++trial) {
        for (auto& [kernel, rate] : kernels) rate = std::max(rate, measure(kernel));
    }
    return KernelChoice(std::move(kernels));
}

double rate_for(const KernelChoice::Measured& measured, std::size_t messages) {
    const std::size_t used = std::min<std::size_t>(messages, measured.kernel.lanes);
    return measured.bytes_per_second * static_cast<double>(used) / measured.kernel.lanes;
}

}  // namespace

const KernelChoice::Measured& KernelChoice::fastest(std::size_t messages) const {
    return *std::ranges::max_element(kernels_, {},
                                     [&](const Measured& one) { return rate_for(one, messages); });
}

double KernelChoice::rate(std::size_t messages) const {
    return rate_for(fastest(messages), messages);
}

const KernelChoice& KernelChoice::measured(Algorithm algorithm) {
    if (algorithm == Algorithm::kSha1) {
        static const KernelChoice sha1 = measure_all(algorithm);
        return sha1;
    }
    static const KernelChoice sha256 = measure_all(algorithm);
    return sha256;
}

}  // namespace shoal::hashing
