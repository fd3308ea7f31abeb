#include "client/daemon/rpc/rpc_call.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "client/daemon/rpc/arguments.hpp"
#include "client/daemon/rpc/json_rpc.hpp"
#include "client/daemon/rpc/methods.hpp"
#include "client/metainfo/magnet.hpp"
#include "common/base/error.hpp"
#include "common/text/base64.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::daemon {
namespace {

using json_rpc::Code;
using nlohmann::json;

constexpr std::string_view kContentStatus = "content-status";
constexpr std::string_view kContentVerify = "content-verify";

template <int kReason>
json refuse(Engine&, const json&) {
    constexpr const char* kWhy[] = {
        "there is no service that could look at this machine from outside; run `shoal doctor` instead",
        "there are no block lists; limit peers to your own networks in the daemon's configuration",
        "there are no bandwidth groups; set limits for the session or for single torrents"};
    throw Error(ExitCode::kFailed, "not supported", kWhy[kReason]);
}

json no_groups(Engine&, const json&) {
    return {{"group", json::array()}};
}

MethodTable make_methods() {
    MethodTable table{{"port-test", refuse<0>},
                      {"blocklist-update", refuse<1>},
                      {"group-set", refuse<2>},
                      {"group-get", no_groups}};
    add_session_methods(table);
    add_torrent_methods(table);
    return table;
}

Method find_method(const std::string& name) {
    static const MethodTable methods = make_methods();
    const auto found = methods.find(name);
    return found == methods.end() ? nullptr : found->second;
}

/// The result is_discarded() if the body is not JSON.
json parse_body(std::string_view body) {
    constexpr std::size_t kMaxValues = 2'000'000;  // Each takes up to about 100 bytes of memory.
    constexpr std::size_t kMaxBatch = 1000;        // The engine does nothing else during a batch.
    const auto too_many = [](std::size_t most, const char* what) {
        return Error(ExitCode::kUsage, "request", "has more than " + std::to_string(most) + what,
                     "send several smaller requests");
    };
    const JsonSize size = measure_json(body);
    if (size.depth > kMaxJsonDepth) throw Error(ExitCode::kUsage, "request", "nested too deeply");
    if (size.values > kMaxValues) throw too_many(kMaxValues, " values");
    json document = try_parse_json(body);
    if (document.is_array() && document.size() > kMaxBatch) throw too_many(kMaxBatch, " calls");
    return document;
}

/// The manifest in place of the name that stands for it.
void read_source(json& torrent, const SourceReader& read) {
    const auto filename = text_argument(torrent, "filename");
    if (torrent.contains("metainfo") || !filename || !client::as_magnet(*filename).empty()) return;
    torrent["metainfo"] = encode_base64(read(*filename));
}

}  // namespace

struct RpcCall::Request {
    bool is_json_rpc = false;
    bool is_notification = false;
    std::string method_name;  ///< as in the old protocol
    Method method = nullptr;
    ChannelMethod channel_method = nullptr;
    MirrorMethod mirror_method = nullptr;
    json arguments = json::object();
    json id;  ///< or the old protocol's tag
    std::string failure;
    Code code = Code::kInternalError;
    json result;

    void fail(Code kind, std::string why) {
        code = kind;
        failure = std::move(why);
        result = nullptr;
    }

    template <typename Step>
    void attempt(Step step) {
        if (!failure.empty()) return;
        try {
            step();
        } catch (const Error& error) {
            fail(json_rpc::code_of(error.code()), error.what());
        } catch (const std::exception& error) {
            fail(Code::kInternalError, error.what());
        }
    }

    /// Without a failure, the method is known and the arguments are an object.
    void read(json& request) {
        if (!request.is_object())
            return fail(request.is_discarded() ? Code::kParseError : Code::kInvalidRequest,
                        "request: not a JSON object");
        const auto given_id = request.find(is_json_rpc ? "id" : "tag");
        const bool has_id = given_id != request.end();
        if (has_id && (given_id->is_number() || (is_json_rpc && given_id->is_string()))) id = *given_id;
        if (is_json_rpc && has_id && id != *given_id)
            return fail(Code::kInvalidRequest, "id: must be a string, a number or null");
        if (is_json_rpc && request["jsonrpc"] != "2.0")
            return fail(Code::kInvalidRequest, "jsonrpc: must be \"2.0\"");
        const json& name = request["method"];
        if (!name.is_string() && !name.is_null())
            return fail(Code::kInvalidRequest, "method: must be a string");
        if (name.is_null() || name.get_ref<const std::string&>().empty())
            return fail(Code::kInvalidRequest, "no method name");
        is_notification = is_json_rpc && !has_id;
        find(json_rpc::old_method(name.get<std::string>()));
        if (failure.empty()) read_arguments(request);
    }

    void find(std::string name) {
        method_name = std::move(name);
        method = find_method(method_name);
        if (method == nullptr) channel_method = find_channel_method(method_name);
        mirror_method = find_mirror_method(method_name);
        if (method == nullptr && channel_method == nullptr && mirror_method == nullptr &&
            method_name != kContentStatus && method_name != kContentVerify)
            fail(Code::kMethodNotFound, "method name not recognized");
    }

    void read_arguments(json& request) {
        const std::string key = is_json_rpc ? "params" : "arguments";
        json& given = request[key];
        if (given.is_object()) {
            arguments =
                is_translated() ? json_rpc::old_arguments(method_name, std::move(given)) : std::move(given);
        } else if (!given.is_null() && method_name != "session-stats") {  // tremc sends a number there
            // Transmission ignores them, and would then remove or change all torrents.
            fail(Code::kInvalidParams, key + ": must be an object");
        }
    }

    /// The methods for channels, the mirror and content have the same names in both protocols.
    [[nodiscard]] bool is_translated() const { return is_json_rpc && method != nullptr; }

    void read_sources(const SourceReader& read) {
        if (method_name == "torrent-add") attempt([&] { read_source(arguments, read); });
        if (method_name != "torrents-add") return;
        const auto torrents = arguments.find("torrents");
        if (torrents == arguments.end() || !torrents->is_array()) return;
        for (json& torrent : *torrents) {
            try {
                if (torrent.is_object()) read_source(torrent, read);
            } catch (const std::exception& error) {
                torrent[kRefused] = error.what();
            }
        }
    }

    json take_answer() {
        if (result.is_null()) result = json::object();
        json answer;
        if (!is_json_rpc) {
            answer["result"] = failure.empty() ? "success" : failure;
            answer["arguments"] = std::move(result);
            if (!id.is_null()) answer["tag"] = id;
            return answer;
        }
        answer["jsonrpc"] = "2.0";
        answer["id"] = id;
        if (failure.empty())
            answer["result"] = is_translated() ? json_rpc::new_result(std::move(result)) : std::move(result);
        else
            answer["error"] = json_rpc::error_object(code, failure);
        return answer;
    }
};

RpcCall::RpcCall(std::string_view body) {
    Request single;
    json document;
    single.attempt([&] { document = parse_body(body); });
    is_batch_ = document.is_array() && !document.empty();
    if (is_batch_) {
        for (json& element : document) {
            requests_.emplace_back().is_json_rpc = true;
            requests_.back().read(element);
        }
        return;
    }
    // A text that cannot be read is answered in the protocol that it seems to use.
    single.is_json_rpc = document.is_object() ? document.contains("jsonrpc")
                                              : document.is_array() || body.contains("\"jsonrpc\"");
    if (single.failure.empty()) single.read(document);
    requests_.push_back(std::move(single));
}

RpcCall::~RpcCall() = default;

bool RpcCall::restrict_to(const LocalUser& reader) {
    reader_ = reader;
    return std::ranges::all_of(requests_,
                               [](const Request& one) { return one.method_name == kContentStatus; });
}

void RpcCall::read_sources(const SourceReader& read) {
    for (Request& request : requests_) request.read_sources(read);
}

void RpcCall::run(Engine& engine, Channels& channels, MirrorControl* mirror, AuditControl* audits) {
    const auto result_of = [&](const Request& request) -> json {
        const json& arguments = request.arguments;
        if (request.method != nullptr) return request.method(engine, arguments);
        if (request.channel_method != nullptr) return request.channel_method(channels, arguments);
        if (request.method_name == kContentVerify && audits != nullptr)
            return content_verify(engine, *audits, arguments);
        if (request.mirror_method == nullptr) return content_status(engine, channels, arguments, reader_);
        if (mirror != nullptr) return request.mirror_method(*mirror, arguments);
        throw Error(ExitCode::kFailed, "the daemon has no mirror", "start it with --mirror-upstream URL");
    };
    for (Request& request : requests_) request.attempt([&] { request.result = result_of(request); });
}

std::string RpcCall::text() {
    json answers = json::array();
    for (Request& request : requests_)
        if (!request.is_notification) answers.push_back(request.take_answer());
    // Names of files may be any bytes; a replaced character is better than no answer.
    return answers.empty() ? "" : dump_json(is_batch_ ? answers : answers.front());
}

std::vector<std::pair<std::string, std::string>> RpcCall::failures() const {
    std::vector<std::pair<std::string, std::string>> all;
    for (const Request& request : requests_)
        if (!request.failure.empty()) all.emplace_back(request.method_name, request.failure);
    return all;
}

}  // namespace shoal::daemon
