#pragma once

#include <map>
#include <string>
#include <vector>

namespace shoal::node {

/// The state of one thing that a node needs, such as the mirror, an image or a channel.
struct ItemStatus {
    enum class State {
        kReady,
        kWaiting,
        /// A channel that nobody has published. The pod is ready without it, because the installation must
        /// finish before anybody can publish, but the start-up taint stays.
        kAbsent,
        /// Something that has not been observed, and for which neither the pod nor the taint waits.
        kUnknown
    };
    State state = State::kWaiting;
    std::string text = "not checked yet";
    std::vector<std::string> notes{};  ///< each gets a line of its own

    bool operator==(const ItemStatus&) const = default;
};

/// The word that begins an item's line.
const char* state_name(ItemStatus::State state);

/// By the item's name.
using NodeStatus = std::map<std::string, ItemStatus>;

/// Whether no item is waiting or absent.
bool is_complete(const NodeStatus& status);

/// One line for each item, beginning with those that are waiting. It passes the status from the agent to the
/// pod's readiness probe.
std::string status_text(const NodeStatus& status);
/// Whether status_text() has items, and none of them is waiting.
bool is_ready_text(const std::string& text);

}  // namespace shoal::node
