#include "client/doctor/channel_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <nlohmann/json.hpp>

#include "channel/expiry.hpp"
#include "client/channels/tracker_api/channel_trackers.hpp"
#include "common/text/printable.hpp"

namespace shoal::doctor {
namespace {

using nlohmann::json;

std::string check_name(const json& channel) {
    return "channel " + printable(channel.at("name").get<std::string>());
}

Check expiry_check(const json& channel, const channel::ExpiryNotice& notice) {
    return {check_name(channel), Check::State::kWarn, notice.text,
            fmt::format("check this host's clock, or run 'shoal channel renew {}' where the keys are",
                        printable(channel.at("name").get<std::string>()))};
}

Check check_followed(const json& channel, std::int64_t now) {
    const std::string state = channel.at("state");
    const std::string refusal = channel.value("headRefusal", "");
    if (!refusal.empty()) return {check_name(channel), Check::State::kFail, printable(refusal), ""};
    if (state != "failed" && channel.contains("rootExpires"))
        if (const auto notice = channel::expiry_notice(channel.at("rootExpires"), channel.at("headExpires"),
                                                       channel.at("headLifetime"), now))
            return expiry_check(channel, *notice);
    std::string why = channel.at("why");
    if (why.empty()) why = channel.at("trackerTrouble");
    if (!why.empty())
        return {check_name(channel), state == "failed" ? Check::State::kFail : Check::State::kWarn,
                printable(state + ": " + why), ""};
    const std::int64_t newest = channel.at("newest");
    return {check_name(channel), Check::State::kOk,
            newest == 0 ? "no release is known yet" : fmt::format("release {}: {}", newest, printable(state)),
            ""};
}

}  // namespace

std::vector<Check> check_channels(const json& followed, const client::FleetAccess& fleet) {
    const std::int64_t now = std::time(nullptr);
    std::vector<Check> checks;
    for (const json& channel : followed) checks.push_back(check_followed(channel, now));
    channel::Root any;
    any.trackers = fleet.trackers({});
    if (any.trackers.empty()) return checks;
    try {
        for (const json& one :
             client::ChannelTrackers(any, fleet, "", [](const std::string&) {}).all_channels()) {
            const auto notice = client::expiry_of(one, now);
            if (notice && std::ranges::count(checks, check_name(one), &Check::name) == 0)
                checks.push_back(expiry_check(one, *notice));
        }
    } catch (const Error&) {
        return checks;  // the trackers have checks of their own
    }
    return checks;
}

}  // namespace shoal::doctor
