#include "client/channels/follow/follower_reports.hpp"

#include <algorithm>
#include <cmath>

#include "common/base/digest.hpp"
#include "common/text/printable.hpp"

namespace shoal::daemon {
namespace {

using channel::PhaseSeconds;

std::optional<double> PhaseSeconds::*phase_of(const FollowView& view) {
    if (view.state == FollowState::kFetching) return &PhaseSeconds::download;
    if (view.state == FollowState::kFetched && view.due == view.newest) return &PhaseSeconds::check;
    return view.state == FollowState::kSwitched ? &PhaseSeconds::health : nullptr;
}

std::string reason_text(std::string_view why) {
    constexpr std::size_t kMaxBytes = 400;  // Trackers take 500, and may add a note.
    return printable(why).substr(0, kMaxBytes);
}

}  // namespace

void FollowerReports::observe(const FollowView& view, const SlowView& slow, Time now) {
    const double passed = std::chrono::duration<double>(now - observed_at_).count();
    if (digest_ != view.digest) {
        is_timing_ = digest_.has_value() && !view.digest.empty();
        digest_ = view.digest;
        seconds_ = is_timing_ ? PhaseSeconds{0, 0, 0} : PhaseSeconds{};
        limits_.clear();
    } else if (is_timing_ && phase_ != nullptr && passed > 0) {
        seconds_.*phase_ = (seconds_.*phase_).value_or(0) + passed;
        constexpr double kRatesAreKnown = 2;  // seconds; before that, every download seems to stall
        if (phase_ == &PhaseSeconds::download && seconds_.download >= passed + kRatesAreKnown) {
            Limit& limit = limits_[slow_.cause];
            limit = {limit.seconds + passed, slow_.why};
        }
    }
    if (view.state == FollowState::kHealthy) is_timing_ = false;
    phase_ = phase_of(view);
    observed_at_ = now;
    slow_ = slow;
}

channel::FollowerReport FollowerReports::report(const FollowView& view) const {
    constexpr std::size_t kPlaceDigits = 16;
    channel::FollowerReport report;
    report.place = sha256_hex(view.folder).substr(0, kPlaceDigits);
    report.labels = view.labels;
    report.pinned = view.pinned;
    report.state = name_of(view.state);
    report.why = reason_text(view.why);
    report.current = view.current;
    report.newest = view.newest;
    report.digest = view.digest;
    report.sequence = view.sequence;
    report.checked_ago = view.checked_ago;
    const auto rounded = [](double seconds) { return std::round(100 * seconds) / 100; };
    report.seconds = {seconds_.download.transform(rounded), seconds_.check.transform(rounded),
                      seconds_.health.transform(rounded)};
    if (view.state == FollowState::kFetching) {
        report.percent = std::floor(1000 * std::clamp(view.progress, 0.0, 1.0)) / 10;
        report.bytes_per_second = static_cast<std::int64_t>(view.rate);
        report.cause = slow_.cause;
        report.bottleneck = reason_text(slow_.why);
    } else if (!limits_.empty()) {
        const auto& [cause, limit] =
            *std::ranges::max_element(limits_, {}, [](const auto& entry) { return entry.second.seconds; });
        report.cause = cause;
        report.bottleneck = reason_text(limit.why);
    }
    return report;
}

}  // namespace shoal::daemon
