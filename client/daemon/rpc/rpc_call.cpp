#include "client/daemon/rpc/rpc_call.hpp"

#include <nlohmann/json.hpp>

#include "client/daemon/rpc/arguments.hpp"
#include "client/daemon/rpc/methods.hpp"
#include "client/metainfo/magnet.hpp"
#include "common/base/error.hpp"
#include "common/text/base64.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::daemon {
namespace {

using nlohmann::json;

constexpr std::string_view kContentStatus = "content-status";
constexpr std::string_view kContentVerify = "content-verify";

template <int kReason>
json refuse(Engine&, const json&) {
    constexpr const char* kWhy[] = {
        "there is no service that could look at this machine from outside; run `shoal doctor` instead",
        "there are no block lists; limit peers to your own networks in the daemon's configuration",
        "torrents join in the order in which they were added",
        "there are no bandwidth groups; set limits for the session or for single torrents"};
    throw Error(ExitCode::kFailed, "not supported", kWhy[kReason]);
}

MethodTable make_methods() {
    MethodTable table{
        {"port-test", refuse<0>},     {"blocklist-update", refuse<1>}, {"queue-move-top", refuse<2>},
        {"queue-move-up", refuse<2>}, {"queue-move-down", refuse<2>},  {"queue-move-bottom", refuse<2>},
        {"group-set", refuse<3>},     {"group-get", refuse<3>},
    };
    add_session_methods(table);
    add_torrent_methods(table);
    return table;
}

Method find_method(const std::string& name) {
    static const MethodTable methods = make_methods();
    const auto found = methods.find(name);
    return found == methods.end() ? nullptr : found->second;
}

}  // namespace

struct RpcCall::State {
    std::string method_name;
    Method method = nullptr;
    ChannelMethod channel_method = nullptr;
    MirrorMethod mirror_method = nullptr;
    json arguments = json::object();
    json tag;
    std::optional<LocalUser> reader;
    std::string failure;
    json result;

    /// What the reader of `body` may rely on: a known method, and arguments that are an object.
    void parse(std::string_view body) {
        constexpr std::size_t kMaxValues = 2'000'000;  // Each takes up to about 100 bytes of memory.
        const JsonSize size = measure_json(body);
        if (size.depth > kMaxJsonDepth) throw Error(ExitCode::kUsage, "request", "nested too deeply");
        if (size.values > kMaxValues)
            throw Error(ExitCode::kUsage, "request",
                        "has more than " + std::to_string(kMaxValues) + " values",
                        "send several smaller requests");
        json request = try_parse_json(body);
        if (!request.is_object()) throw Error(ExitCode::kUsage, "request", "not a JSON object");
        if (const auto found = request.find("tag"); found != request.end() && found->is_number())
            tag = *found;
        method_name = text_argument(request, "method").value_or("");
        method = find_method(method_name);
        if (method == nullptr) channel_method = find_channel_method(method_name);
        mirror_method = find_mirror_method(method_name);
        if (method_name.empty()) throw Error(ExitCode::kUsage, "no method name", "");
        if (method == nullptr && channel_method == nullptr && mirror_method == nullptr &&
            method_name != kContentStatus && method_name != kContentVerify)
            throw Error(ExitCode::kUsage, "method name not recognized", "");
        if (method_name == "session-stats") return;  // tremc sends a number as its arguments
        if (const auto found = request.find("arguments"); found != request.end() && !found->is_null()) {
            if (!found->is_object()) throw Error(ExitCode::kUsage, "arguments", "must be an object");
            arguments = std::move(*found);
        }
    }

    /// The manifest in place of the name that stands for it.
    static void read_source(json& torrent, const SourceReader& read) {
        const auto filename = text_argument(torrent, "filename");
        if (torrent.contains("metainfo") || !filename || !client::as_magnet(*filename).empty()) return;
        torrent["metainfo"] = encode_base64(read(*filename));
    }

    template <typename Step>
    void attempt(Step step) {
        if (!failure.empty()) return;
        try {
            step();
        } catch (const std::exception& error) {
            failure = error.what();
            result = nullptr;
        }
    }
};

RpcCall::RpcCall(std::string_view body) : state_(std::make_unique<State>()) {
    state_->attempt([&] { state_->parse(body); });
}

RpcCall::~RpcCall() = default;

bool RpcCall::restrict_to(const LocalUser& reader) {
    state_->reader = reader;
    return method() == kContentStatus;
}

void RpcCall::read_sources(const SourceReader& read) {
    if (method() == "torrent-add") state_->attempt([&] { State::read_source(state_->arguments, read); });
    if (method() != "torrents-add") return;
    const auto torrents = state_->arguments.find("torrents");
    if (torrents == state_->arguments.end() || !torrents->is_array()) return;
    for (json& torrent : *torrents) {
        try {
            if (torrent.is_object()) State::read_source(torrent, read);
        } catch (const std::exception& failure) {
            torrent[kRefused] = failure.what();
        }
    }
}

void RpcCall::run(Engine& engine, Channels& channels, MirrorControl* mirror, AuditControl* audits) {
    state_->attempt([&] {
        if (state_->method != nullptr)
            state_->result = state_->method(engine, state_->arguments);
        else if (state_->channel_method != nullptr)
            state_->result = state_->channel_method(channels, state_->arguments);
        else if (method() == kContentVerify && audits != nullptr)
            state_->result = content_verify(engine, *audits, state_->arguments);
        else if (state_->mirror_method == nullptr)
            state_->result = content_status(engine, channels, state_->arguments, state_->reader);
        else if (mirror != nullptr)
            state_->result = state_->mirror_method(*mirror, state_->arguments);
        else
            throw Error(ExitCode::kFailed, "the daemon has no mirror", "start it with --mirror-upstream URL");
    });
}

std::string RpcCall::text() const {
    json answer{{"result", state_->failure.empty() ? "success" : state_->failure}};
    answer["arguments"] = state_->result.is_null() ? json::object() : state_->result;
    if (!state_->tag.is_null()) answer["tag"] = state_->tag;
    // Names of files may be any bytes; a replaced character is better than no answer.
    return dump_json(answer);
}

const std::string& RpcCall::method() const {
    return state_->method_name;
}

const std::string& RpcCall::failure() const {
    return state_->failure;
}

}  // namespace shoal::daemon
