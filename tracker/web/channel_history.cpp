#include "tracker/web/channel_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/text/printable.hpp"

namespace shoal::tracker {
namespace {

std::string name_and_note(const ChannelView& view, const channel::ReleaseName& name) {
    const auto kept = std::ranges::find(view.releases, name, &KeptRelease::name);
    if (kept == view.releases.end()) return {};
    return fmt::format(" ({}{}{})", kept->content_name, kept->note.empty() ? "" : ": ", kept->note);
}

}  // namespace

std::string describe_head(const ChannelView& view) {
    std::string words = fmt::format("release {}, sequence {}", view.release.number, view.sequence);
    if (view.wave) {
        words +=
            fmt::format(", for {:g} %", 100.0 * static_cast<double>(view.wave->share) / channel::kBuckets);
        for (const std::string& label : view.wave->labels) words += " and label " + label;
    }
    const channel::SignedHead head = channel::read_head(*view.head, "the head");
    for (const channel::PublicKey& key : channel::read_signed_root(*view.root, "the root").root.head_keys)
        if (key.key == head.key) words += ", by key " + channel::key_name(key.id);
    return words + (view.change ? ": " + describe_change(view) : name_and_note(view, head.head.newest()));
}

std::string describe_change(const ChannelView& view) {
    using channel::Change;
    const Change& change = *view.change;
    std::string outcome(name_of(change.state));
    if (change.state == Change::State::kSent) outcome += " without waiting";
    if (change.state == Change::State::kUndone)
        outcome += fmt::format(", back to release {}", change.assigned().number);
    if (!change.reason.empty()) outcome += "; " + change.reason;
    const std::string line =
        fmt::format("{} {} release {}{} by {}: {}", name_of(change.action),
                    change.action == Change::Action::kRollback ? "to" : "of", change.desired.number,
                    name_and_note(view, change.desired), change.user, outcome);
    // Trackers that share Redis take lines of up to 2,000 bytes. The cut may split a character.
    constexpr std::size_t kMaxBytes = 1500;
    return printable(printable(line).substr(0, kMaxBytes));
}

nlohmann::ordered_json history_json(const Channels& channels, const std::string& name, std::int64_t now) {
    nlohmann::ordered_json out{
        {"now", now}, {"events", nlohmann::json::array()}, {"rollouts", nlohmann::json::array()}};
    for (const EventRecord& event : channels.log.of(name))
        out["events"].push_back({{"at", event.at}, {"from", event.from}, {"what", event.what}});
    for (const channel::RolloutRecord& record : channels.rollouts.of(name))
        out["rollouts"].push_back(channel::rollout_json(record));
    return out;
}

}  // namespace shoal::tracker
