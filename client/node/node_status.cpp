#include "client/node/node_status.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/text/printable.hpp"

namespace shoal::node {

bool is_complete(const NodeStatus& status) {
    using State = ItemStatus::State;
    return std::ranges::none_of(status, [](const auto& item) {
        return item.second.state == State::kWaiting || item.second.state == State::kAbsent;
    });
}

const char* state_name(ItemStatus::State state) {
    switch (state) {
        case ItemStatus::State::kReady:
            return "ready";
        case ItemStatus::State::kAbsent:
            return "absent";
        case ItemStatus::State::kUnknown:
            return "unknown";
        case ItemStatus::State::kWaiting:
            break;
    }
    return "waiting";
}

std::string status_text(const NodeStatus& status) {
    constexpr std::size_t kMaxLine = 1000;
    std::string waiting;
    std::string others;
    for (const auto& [name, item] : status) {
        std::string& lines = item.state == ItemStatus::State::kWaiting ? waiting : others;
        lines +=
            fmt::format("{:<7}  {}\n", state_name(item.state), printable(name + ": " + item.text, kMaxLine));
        for (const std::string& note : item.notes)
            lines += fmt::format("{:<7}  {}\n", "note", printable(note, kMaxLine));
    }
    return waiting + others;
}

bool is_ready_text(const std::string& text) {
    return !text.empty() && !text.starts_with("waiting");
}

}  // namespace shoal::node
