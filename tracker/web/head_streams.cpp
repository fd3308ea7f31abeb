#include "tracker/web/head_streams.hpp"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "channel/channel_name.hpp"
#include "common/text/base64.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"
#include "tracker/web/json_answer.hpp"

namespace shoal::tracker {

namespace {

nlohmann::ordered_json head_data(const ChannelView& view, std::int64_t now) {
    nlohmann::ordered_json data{
        {"sequence", view.sequence}, {"head", nullptr}, {"root_version", view.root_version}, {"now", now}};
    if (view.head) data["head"] = encode_base64(*view.head);
    return data;
}

/// Among the names of a stream: its listeners also hear of new assignments. No channel has this name.
constexpr std::string_view kLabelled = "*";

void start_events(std::string_view event, const std::string& data, http::Response& response) {
    response.content_type = "text/event-stream";
    response.headers.emplace_back("Cache-Control", "no-store");
    response.body = http::event_frame(event, data);
}

std::shared_ptr<http::EventChannel> shared_stream(std::weak_ptr<http::EventChannel>& known) {
    auto stream = known.lock();
    if (!stream) known = stream = std::make_shared<http::EventChannel>();
    return stream;
}

}  // namespace

void HeadStreams::listen(const ChannelView& view, bool stays, std::int64_t now, http::Response& response) {
    start_events("head", dump_json(head_data(view, now)), response);
    const Lock lock(mutex_);
    if (stays) response.events = shared_stream(of_one_[view.name]);
}

void HeadStreams::listen_to_all(std::string_view names, const std::function<bool(std::string_view)>& is_shown,
                                bool hears_labels, std::int64_t now, http::Response& response) {
    constexpr std::size_t kMaxNames = 1000;
    const nlohmann::json list = try_parse_json(names);
    const auto is_name = [](const nlohmann::json& one) {
        return one.is_string() && channel::name_problem(one.get<std::string>()).empty();
    };
    if (!list.is_array() || list.size() > kMaxNames || !std::all_of(list.begin(), list.end(), is_name))
        return answer_error(response, 400, "the body must be a list of at most 1000 names of channels");
    auto wanted = list.get<Names>();
    std::erase_if(wanted, [&](const std::string& name) { return !table_.find(name) || !is_shown(name); });
    nlohmann::json data = data_of(wanted, now);
    for (const nlohmann::json& name : list) data.emplace(name.get<std::string>(), nullptr);
    start_events("heads", dump_json(data), response);
    if (hears_labels) wanted.emplace(kLabelled);
    const Lock lock(mutex_);
    response.events = shared_stream(of_several_[wanted]);
}

nlohmann::json HeadStreams::data_of(const Names& names, std::int64_t now) const {
    nlohmann::json data = nlohmann::json::object();
    for (const std::string& name : names) {
        if (name == kLabelled) continue;
        const auto view = table_.find(name);
        data[name] = view ? nlohmann::json(head_data(*view, now)) : nlohmann::json();
    }
    return data;
}

void HeadStreams::send(const ChannelView& view, std::int64_t now) {
    const nlohmann::ordered_json data = head_data(view, now);
    const std::string named = dump_json(nlohmann::ordered_json::object({{view.name, data}}));
    const Lock lock(mutex_);
    if (const auto stream = of_one_[view.name].lock()) stream->publish("head", dump_json(data));
    for (const auto& [names, known] : of_several_)
        if (const auto stream = known.lock(); stream && names.contains(view.name))
            stream->publish("heads", named);
    if (std::exchange(announced_roots_[view.name], view.root_version) == view.root_version ||
        view.host_rules->empty())
        return;
    nlohmann::json labels = nlohmann::json::array();
    for (const channel::HostRule& rule : *view.host_rules) labels.push_back(rule.label);
    const std::string text = dump_json(labels);
    for (const auto& [names, known] : of_several_)
        if (const auto stream = known.lock();
            stream && !names.contains(view.name) && names.contains(kLabelled))
            stream->publish("labels", text);
}

void HeadStreams::close(std::string_view name) {
    const Lock lock(mutex_);
    announced_roots_.erase(std::string(name));
    if (const auto stream = of_one_[std::string(name)].lock()) stream->disconnect_all();
    for (const auto& [names, known] : of_several_)
        if (const auto stream = known.lock(); stream && names.contains(name)) stream->disconnect_all();
}

void HeadStreams::repeat(std::int64_t now) {
    const auto is_unused = [](const auto& entry) { return entry.second.expired(); };
    const Lock lock(mutex_);
    std::erase_if(of_one_, is_unused);
    std::erase_if(of_several_, is_unused);
    for (const auto& [name, known] : of_one_) {
        const auto stream = known.lock();
        if (const auto view = table_.find(name); view && stream)
            stream->publish("head", dump_json(head_data(*view, now)));
    }
    for (const auto& [names, known] : of_several_)
        if (const auto stream = known.lock()) stream->publish("heads", dump_json(data_of(names, now)));
}

}  // namespace shoal::tracker
