#include "client/node/node_channels.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "client/channels/publish/fleet_channels.hpp"

namespace shoal::node {
namespace {

using nlohmann::json;

/// Distinguishes the agent's channels from those that somebody follows by hand.
constexpr const char* kAgentLabel = "kubernetes";

ItemStatus status_of_followed(const json& view) {
    if (const auto current = view.at("current").get<std::int64_t>(); current > 0)
        return {ItemStatus::State::kReady, fmt::format("release {}", current)};
    std::string text = "no release is here yet";
    for (const char* const field : {"why", "trackerTrouble"})
        if (const auto reason = view.at(field).get<std::string>(); !reason.empty()) text += ": " + reason;
    return {ItemStatus::State::kWaiting, text};
}

ItemStatus start_following(remote::Rpc& daemon, const std::string& name, const client::FleetAccess& fleet) {
    try {
        json request{{"name", name}, {"labels", json::array({kAgentLabel})}};
        client::complete_first_follow(daemon, name, fleet, request);
        daemon.call("channel-follow", request);
        return {ItemStatus::State::kWaiting, "no release is here yet"};
    } catch (const client::UnknownChannel&) {
        return {ItemStatus::State::kAbsent, "nothing has been published"};
    } catch (const Error& failure) {
        return {ItemStatus::State::kWaiting, failure.what()};
    }
}

}  // namespace

ChannelsStatus follow_channels(remote::Rpc& daemon, const std::vector<std::string>& names,
                               const client::FleetAccess& fleet) {
    ChannelsStatus status;
    const json answer = daemon.call("channel-get", json::object());
    for (const json& view : answer.at("channels")) {
        const auto name = view.at("name").get<std::string>();
        const json& labels = view.at("labels");
        if (std::ranges::count(names, name) > 0) {
            status.items[name] = status_of_followed(view);
            status.releases[name] = view.at("current");
        } else if (view.value("assigned", false)) {
            status.releases[name] = view.at("current");
        } else if (std::ranges::contains(labels, kAgentLabel)) {
            daemon.call("channel-unfollow", {{"name", name}});
        }
    }
    for (const std::string& name : names)
        if (!status.items.contains(name)) status.items[name] = start_following(daemon, name, fleet);
    return status;
}

}  // namespace shoal::node
