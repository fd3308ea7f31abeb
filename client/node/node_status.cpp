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
    std::string text;
    for (const auto& [name, item] : status) {
        const char* const word = item.state == State::kReady    ? "ready"
                                 : item.state == State::kAbsent ? "absent"
                                                                : "waiting";
        text += fmt::format("{:<7}  {}\n", word, printable(name + ": " + item.text, kMaxLine));
    }
    return text;
}

bool is_ready_text(const std::string& text) {
    return !text.empty() && ("\n" + text).find("\nwaiting") == std::string::npos;
}

}  // namespace shoal::node
