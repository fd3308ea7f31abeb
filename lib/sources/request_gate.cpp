#include "sources/request_gate.hpp"

#include <fmt/format.h>

#include <utility>

#include "common/base/error.hpp"
#include "common/text/units.hpp"

namespace shoal::sources {

RequestGate::Attempt::Attempt(RequestGate& gate, const std::string& label, const Stopped& stopped)
    : gate_(gate) {
    constexpr std::chrono::milliseconds kPoll{50};
    while (!stopped()) {  // outside the lock, because it may take the notices
        Lock lock(gate_.mutex_);
        if (gate_.rule_.may_start(std::chrono::steady_clock::now())) {
            began_beside_others_ = gate_.rule_.start();
            return;
        }
        gate_.ended_.wait_for(lock, kPoll);
    }
    throw Error(ExitCode::kInterrupted, label, "interrupted");
}

RequestGate::Attempt::~Attempt() {
    const Lock lock(gate_.mutex_);
    if (!failed_) gate_.rule_.end(std::chrono::steady_clock::now(), brought_content_);
    gate_.ended_.notify_all();
}

bool RequestGate::Attempt::retries(const RetryRule::Failure& failure, const std::string& cause) {
    using Verdict = RetryRule::Verdict;
    failed_ = true;
    const Lock lock(gate_.mutex_);
    const Verdict verdict = gate_.rule_.fail(std::chrono::steady_clock::now(), failure, began_beside_others_);
    if (verdict == Verdict::kPauseBegins)
        gate_.notices_.push_back(fmt::format("the source asks for a pause of {}, so the download waits: {}",
                                             format_duration(failure.requested_pause), cause));
    if (verdict == Verdict::kOutageBegins)
        gate_.notices_.push_back(fmt::format("the source fails, and is tried again for up to {} minutes: {}",
                                             RetryRule::kMaxOutage.count(), cause));
    return verdict != Verdict::kGiveUp;
}

std::vector<std::string> RequestGate::take_notices() {
    const Lock lock(mutex_);
    return std::exchange(notices_, {});
}

}  // namespace shoal::sources
