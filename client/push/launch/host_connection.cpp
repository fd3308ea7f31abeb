#include "client/push/launch/host_connection.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "common/text/text.hpp"

namespace shoal::client::push {
namespace {

constexpr std::size_t kMaxReplyBytes = 1u << 20;
constexpr std::size_t kKeptErrorBytes = 1000;

}  // namespace

HostConnection::HostConnection() : lines_(kMaxReplyBytes) {}

void HostConnection::send(SharedBytes bytes) {
    queue_.push_back(std::move(bytes));
    flush();
}

void HostConnection::flush() {
    while (!queue_.empty() && input() >= 0) {
        const std::string& bytes = *queue_.front();
        const ssize_t count = ::write(input(), bytes.data() + sent_, bytes.size() - sent_);
        if (count < 0 && errno == EAGAIN) return;
        if (count < 0 && errno != EINTR) close_input();  // its exit or a timeout reports the failure
        if (count < 0) continue;
        last_write_ = Clock::now();
        sent_ += static_cast<std::size_t>(count);
        if (sent_ < bytes.size()) continue;
        queue_.pop_front();
        sent_ = 0;
    }
    queue_.clear();
}

std::vector<std::string> HostConnection::exchange() {
    if (exit_code_) return {};
    flush();
    const Received received = receive();
    exit_code_ = received.exit_code;
    std::vector<std::string> lines = lines_.add(received.output + (exit_code_ ? "\n" : ""));
    // A message that the exit has cut off is not a damaged one.
    if (exit_code_ && lines.back().contains(kMarker)) lines.pop_back();
    for (const std::string& line : lines)
        if (!line.empty() && !line.contains(kMarker)) errors_ += line + "\n";
    errors_ += received.errors;
    errors_.erase(0, errors_.size() - std::min(errors_.size(), kKeptErrorBytes));
    return lines;
}

void HostConnection::end(Clock::time_point deadline) {
    close_input();
    queue_.clear();
    deadline_ = std::min(deadline, deadline_.value_or(deadline));
}

void HostConnection::enforce_deadline(Clock::time_point now) {
    if (exit_code_ || !deadline_ || now < *deadline_) return;
    terminate();
    deadline_ = now + std::chrono::seconds(2);
}

std::string HostConnection::last_errors() const {
    constexpr std::size_t kLines = 4;  // ssh adds up to three to the reason of a jump host
    std::deque<std::string_view> last;
    for (const std::string_view line : split_at(errors_, '\n')) {
        // ssh prints these notices when it meets a host for the first time, or one without a post-quantum key
        // exchange.
        if (!trimmed(line).empty() && !line.starts_with("Warning: Permanently added") &&
            !line.starts_with("** "))
            last.push_back(trimmed(line));
        if (last.size() > kLines) last.pop_front();
    }
    std::string text = fmt::format("{}", fmt::join(last, "; "));
    if (text.ends_with('.')) text.pop_back();  // advice may follow
    return text;
}

}  // namespace shoal::client::push
