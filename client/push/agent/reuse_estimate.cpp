#include "client/push/agent/reuse_estimate.hpp"

#include <algorithm>
#include <cstdint>

#include "client/receive/reuse/chunk_reuse.hpp"
#include "hashing/chunks/sample.hpp"

namespace shoal::client::push {
namespace {

/// Without reuse, a host with less than this share receives at most 15 % more than it needs.
constexpr double kMinReusedShare = 1.0 / 8;

bool is_considerable(std::uint64_t part, std::uint64_t whole) {
    return static_cast<double>(part) >= kMinReusedShare * static_cast<double>(whole);
}

}  // namespace

bool ReuseEstimate::is_worth_awaiting_hashes() const {
    const std::uint64_t staged = replacement_.wanted(replacement_.manifest()).total_size;
    return is_considerable(replacement_.reusable_bytes(), staged) &&
           has_much_of(replacement_.pieces_in_place());
}

bool ReuseEstimate::is_index_worthwhile(std::size_t manifest_bytes) const {
    constexpr std::uint64_t kMaxCutPerSavedByte = 64;
    constexpr std::uint64_t kQuicklyCut = 32U << 20;
    const std::uint64_t older = replacement_.reusable_bytes();
    const std::uint64_t missing = replacement_.existing().missing_bytes();
    const std::uint64_t saving = std::min(older, missing);
    if (saving <= 2 * (replacement_.manifest().piece_size + manifest_bytes) ||
        saving <= older / kMaxCutPerSavedByte)
        return false;
    return std::max(older, missing) < kQuicklyCut ||
           (is_considerable(older, missing) && has_much_of(replacement_.existing().found_pieces()));
}

bool ReuseEstimate::has_much_of(const std::vector<bool>& held) const {
    const std::optional<Sample> sample =
        ask_(sample_of_missing(held.empty() ? std::vector<bool>(replacement_.manifest().piece_count) : held));
    return !sample ||
           chunks::share_found(*sample, older_content(replacement_.path(), replacement_.reusable_files()),
                               progress_) >= kMinReusedShare;
}

}  // namespace shoal::client::push
