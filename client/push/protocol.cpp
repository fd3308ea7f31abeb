#include "client/push/protocol.hpp"

#include <array>
#include <nlohmann/json.hpp>
#include <tuple>
#include <type_traits>
#include <utility>

#include "common/text/base64.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::client::push {
namespace {

using nlohmann::json;

// In the order of the variants.
constexpr std::array<std::string_view, std::variant_size_v<Request>> kRequestTypes{"heartbeat", "setup",
                                                                                   "content", "peers"};
constexpr std::array<std::string_view, std::variant_size_v<Reply>> kReplyTypes{
    "heartbeat", "needs_program", "needs_archive", "hello", "needs_index",
    "ready",     "progress",      "warning",       "done",  "failed"};

/// A string that need not be UTF-8, and travels as Base64.
struct Binary {
    std::string& bytes;
};

/// Version 0.2.0 does not send an added field. Its member then keeps its default.
enum class Presence { kRequired, kAdded };

/// Calls `field(key, member)` for each member. Reading and writing share this one list.
template <typename Message, typename Field>
void for_each_field(Message& m, const Field& field) {
    if constexpr (std::is_same_v<Message, FileIdentity>) {
        field("device", m.device);
        field("inode", m.inode);
        field("modified_ns", m.modified_ns);
        field("local", m.local);
    } else if constexpr (std::is_same_v<Message, SourceIdentity>) {
        field("boot", m.boot);
        field("root", m.root);
        field("ancestors", m.ancestors);
    } else if constexpr (std::is_same_v<Message, NetworkSettings>) {
        field("profile", m.profile);
        field("encryption", m.encryption);
        field("limit_up", m.limit_up);
        field("limit_down", m.limit_down);
        field("network_threads", m.network_threads);
        field("port", m.port);
        field("first_extra_port", m.first_extra_port);
        field("peers_from", m.peers_from);
    } else if constexpr (std::is_same_v<Message, ReplacementRules>) {
        field("include", m.selection.filter.include);
        field("exclude", m.selection.filter.exclude);
        field("hidden", m.selection.filter.hidden);
        field("only", m.selection.only);
        field("links", m.selection.links);
        field("whole_tree", m.selection.whole_tree);
        field("extra", m.extra);
        field("chosen_modes", m.chosen_modes);
    } else if constexpr (std::is_same_v<Message, TreeChanges>) {
        field("moved", m.moved);
        field("moved_to", m.moved_to);
        field("deleted", m.deleted);
        field("attributes", m.attributes);
    } else if constexpr (std::is_same_v<Message, Hello>) {
        field("revision", m.revision, Presence::kAdded);
    } else if constexpr (std::is_same_v<Message, Setup>) {
        field("directory", Binary{m.directory});
        field("name", m.name);
        field("key", Binary{m.key});
        field("source", m.source);
        field("network", m.network);
        field("origin_addresses", m.origin_addresses);
        field("timeout_ms", m.timeout_ms);
        field("dry_run", m.dry_run);
        field("keep_old", m.keep_old);
        field("sync", m.sync);
        field("rules", m.rules, Presence::kAdded);
    } else if constexpr (std::is_same_v<Message, Content>) {
        field("manifest", Binary{m.manifest});
        field("attributes", Binary{m.attributes}, Presence::kAdded);
    } else if constexpr (std::is_same_v<Message, Peers>) {
        field("peers", m.peers);
    } else if constexpr (std::is_same_v<Message, Ready>) {
        field("addresses", m.addresses);
        field("ssh_client", m.ssh_client);
    } else if constexpr (std::is_same_v<Message, Progress>) {
        field("step", m.step);
        field("bytes_done", m.bytes_done);
        field("downloaded", m.downloaded);
        field("peers", m.peers);
        field("seeds", m.seeds);
        field("reason", m.reason);
        field("delivering", m.delivering, Presence::kAdded);
    } else if constexpr (std::is_same_v<Message, Warning>) {
        field("message", m.message);
    } else if constexpr (std::is_same_v<Message, Done>) {
        field("outcome", m.outcome);
        field("path", m.path);
        field("downloaded", m.downloaded);
        field("difference", m.difference);
        field("changes", m.changes, Presence::kAdded);
        field("link_target", m.link_target, Presence::kAdded);
    } else if constexpr (std::is_same_v<Message, Failed>) {
        field("code", m.code);
        field("message", m.message);
    } else {
        static_assert(std::is_empty_v<Message>);
    }
}

Error damaged_message(std::string_view why) {
    return {ExitCode::kFailed, "a message between push and its agent is damaged", why,
            "check that the launcher passes standard input and output through unchanged"};
}

template <typename Value>
Value required(std::optional<Value> value) {
    if (!value) throw damaged_message("a value is malformed");
    return std::move(*value);
}

template <typename Value>
constexpr bool kIsPlain = std::is_scalar_v<Value> || std::is_same_v<Value, std::string>;

/// The strings in lists are paths and patterns, which need not be UTF-8.
template <typename Value>
decltype(auto) as_element(Value& value) {
    if constexpr (std::is_same_v<Value, std::string>)
        return Binary{value};
    else
        return (value);
}

template <typename Enum>
Enum read_enum(const json& from) {
    constexpr std::tuple kLast{Network::kInternet,           Encryption::kOff,       ExtraFiles::kKeep,
                               Progress::Step::kDownloading, Outcome::kNotInstalled, ExitCode::kInterrupted};
    constexpr std::int64_t kFirst = std::is_same_v<Enum, ExitCode> ? 1 : 0;  // a failure is no success
    const auto number = from.get<std::int64_t>();
    if (number < kFirst || number > static_cast<std::int64_t>(std::get<Enum>(kLast)))
        throw damaged_message("a value is out of range");
    const auto value = static_cast<Enum>(number);
    // A code of a later version must not become this program's exit code.
    if constexpr (std::is_same_v<Enum, ExitCode>)
        if (value > ExitCode::kMismatch && value != ExitCode::kRefused && value != ExitCode::kInterrupted)
            return ExitCode::kFailed;
    return value;
}

template <typename Value>
json write_value(Value& value) {
    if constexpr (kIsPlain<Value>) {
        return value;
    } else if constexpr (std::is_same_v<Value, Binary>) {
        return encode_base64(value.bytes);
    } else if constexpr (requires { value.to_string(); }) {
        return value.to_string();
    } else if constexpr (requires { value.begin(); }) {
        json list = json::array();
        for (auto& element : value) {
            auto&& member = as_element(element);
            list.push_back(write_value(member));
        }
        return list;
    } else {
        json object = json::object();
        for_each_field(
            value, [&](const char* key, auto&& member, Presence = {}) { object[key] = write_value(member); });
        return object;
    }
}

template <typename Value>
void read_value(const json& from, Value& value) {
    if constexpr (std::is_enum_v<Value>) {
        value = read_enum<Value>(from);
    } else if constexpr (kIsPlain<Value>) {
        from.get_to(value);
    } else if constexpr (std::is_same_v<Value, Binary>) {
        value.bytes = required(decode_base64(from.get_ref<const std::string&>()));
    } else if constexpr (requires { value.to_string(); }) {
        value = required(Value::parse(from.get_ref<const std::string&>()));
    } else if constexpr (requires { value.begin(); }) {
        for (const json& element : from) {
            auto&& member = as_element(value.emplace_back());
            read_value(element, member);
        }
    } else {
        for_each_field(value, [&](const char* key, auto&& member, Presence presence = {}) {
            if (presence == Presence::kRequired || from.contains(key)) read_value(from.at(key), member);
        });
    }
}

template <typename Variant>
std::string encode_line(Variant message, std::string_view type) {
    json object = std::visit([](auto& one) { return write_value(one); }, message);
    object["type"] = type;
    return std::string(kMarker) + object.dump(-1, ' ', false, json::error_handler_t::replace) + "\n";
}

template <typename Variant, std::size_t kIndex = 0, typename Types>
std::optional<Variant> read_message(const json& object, const Types& types) {
    if constexpr (kIndex == std::variant_size_v<Variant>) {
        return std::nullopt;
    } else {
        if (object.at("type").get_ref<const std::string&>() != types[kIndex])
            return read_message<Variant, kIndex + 1>(object, types);
        std::variant_alternative_t<kIndex, Variant> message;
        read_value(object, message);
        return Variant(std::move(message));
    }
}

template <typename Variant, typename Types>
std::optional<Variant> decode_line(std::string_view line, const Types& types) {
    // A banner need not end with a line break, and a launcher may put a label before each line.
    const std::size_t marker = line.find(std::string(kMarker) + "{");
    if (marker == std::string_view::npos) return std::nullopt;
    try {
        return read_message<Variant>(parse_json(line.substr(marker + kMarker.size())), types);
    } catch (const json::exception& failure) {
        throw damaged_message(failure.what());
    }
}

}  // namespace

SessionProfile closed_profile(const NetworkSettings& settings, const std::string& key) {
    SessionProfile profile;
    profile.network = settings.profile;
    profile.encryption = settings.encryption;
    profile.limit_up = settings.limit_up;
    profile.limit_down = settings.limit_down;
    profile.network_threads = settings.network_threads;
    profile.first_extra_port = settings.first_extra_port;
    profile.peers_from = settings.peers_from;
    if (settings.port != 0)
        profile.listen = {{IpAddress::v4({}), settings.port}, {IpAddress::v6({}), settings.port}};
    profile.dht = profile.lsd = profile.pex = false;
    profile.membership = [key] {
        Membership membership;
        membership.peer_keys = {key};
        return membership;
    };
    return profile;
}

std::string encode_request(const Request& request) {
    return encode_line(request, kRequestTypes[request.index()]);
}

std::string encode_reply(const Reply& reply) {
    return encode_line(reply, kReplyTypes[reply.index()]);
}

std::optional<Request> decode_request(std::string_view line) {
    return decode_line<Request>(line, kRequestTypes);
}

std::optional<Reply> decode_reply(std::string_view line) {
    return decode_line<Reply>(line, kReplyTypes);
}

std::vector<std::string> LineBuffer::add(std::string_view bytes) {
    std::vector<std::string> lines;
    for (std::size_t end = bytes.find('\n'); end != std::string_view::npos; end = bytes.find('\n')) {
        lines.push_back(std::exchange(partial_, {}).append(bytes.substr(0, end)));
        bytes.remove_prefix(end + 1);
    }
    if (partial_.size() > max_bytes_) partial_.clear();
    partial_ += bytes;
    return lines;
}

}  // namespace shoal::client::push
