#include "client/channels/publish/watch_warnings.hpp"

#include <exception>

#include "common/base/error.hpp"

namespace shoal::client {

void WatchWarnings::operator()(const std::string& text, Clock::time_point now) {
    if (const auto last = shown_.find(text); last != shown_.end() && now < last->second) return;
    std::erase_if(shown_, [&](const auto& one) { return one.second <= now; });
    shown_[text] = now + std::chrono::hours(1);
    show_(text);
}

std::string WatchWarnings::attempt(const std::function<void()>& step) {
    try {
        step();
        return {};
    } catch (const std::exception& failure) {
        const auto* error = dynamic_cast<const Error*>(&failure);
        if (error != nullptr && error->code() == ExitCode::kUsage) throw;
        if (!stopping_()) (*this)(std::string(failure.what()) + " (will retry)");
        return failure.what();
    }
}

}  // namespace shoal::client
