#include "client/node/node_status.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/text/printable.hpp"

namespace shoal::node {

bool is_complete(const NodeStatus& status) {
    return std::ranges::all_of(
        status, [](const auto& item) { return item.second.state == ItemStatus::State::kReady; });
}

std::string status_text(const NodeStatus& status) {
    using State = ItemStatus::State;
    constexpr std::size_t kMaxLine = 1000;
    std::string waiting;
    std::string others;
    for (const auto& [name, item] : status) {
        const char* const word = item.state == State::kReady    ? "ready"
                                 : item.state == State::kAbsent ? "absent"
                                                                : "waiting";
        (item.state == State::kWaiting ? waiting : others) +=
            fmt::format("{:<7}  {}\n", word, printable(name + ": " + item.text, kMaxLine));
    }
    return waiting + others;
}

bool is_ready_text(const std::string& text) {
    return !text.empty() && !text.starts_with("waiting");
}

}  // namespace shoal::node
