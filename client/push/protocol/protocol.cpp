#include "client/push/protocol/protocol.hpp"

#include <array>
#include <nlohmann/json.hpp>
#include <tuple>
#include <type_traits>
#include <utility>

#include "common/text/base64.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::client::push {
namespace {

using nlohmann::json;

// In the order of the variants.
constexpr std::array<std::string_view, std::variant_size_v<Request>> kRequestTypes{
    "heartbeat",   "setup",  "content",      "hashes",  "peers",
    "open_tunnel", "tunnel", "probe_result", "restart", "sample"};
constexpr std::array<std::string_view, std::variant_size_v<Reply>> kReplyTypes{
    "heartbeat",    "needs_program", "needs_archive",  "hello",        "needs_index",
    "needs_hashes", "ready",         "progress",       "warning",      "done",
    "failed",       "relay_ready",   "relay_progress", "relay_result", "tunnel",
    "probe",        "rejected",      "needs_sample",   "fleet_result"};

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

/// The library's conversion wraps an integer that does not fit, and is undefined for such a fraction.
template <typename Integer>
Integer read_integer(const json& from) {
    const bool fits = from.is_number_unsigned()
                          ? std::in_range<Integer>(from.get<std::uint64_t>())
                          : from.is_number_integer() && std::in_range<Integer>(from.get<std::int64_t>());
    if (!fits) throw damaged_message("a value is out of range");
    return from.get<Integer>();
}

template <typename Enum>
Enum read_enum(const json& from) {
    constexpr std::tuple kLast{Network::kInternet,           Encryption::kOff,       ExtraFiles::kKeep,
                               Progress::Step::kDownloading, Outcome::kNotInstalled, ExitCode::kInterrupted};
    constexpr std::int64_t kFirst = std::is_same_v<Enum, ExitCode> ? 1 : 0;  // a failure is no success
    const auto number = read_integer<std::int64_t>(from);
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
        for_each_field(value, [&](const char* key, auto&& member) { object[key] = write_value(member); });
        return object;
    }
}

template <typename Value>
void read_value(const json& from, Value& value) {
    if constexpr (std::is_enum_v<Value>) {
        value = read_enum<Value>(from);
    } else if constexpr (std::is_integral_v<Value> && !std::is_same_v<Value, bool>) {
        value = read_integer<Value>(from);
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
        for_each_field(value, [&](const char* key, auto&& member) { read_value(from.at(key), member); });
    }
}

template <typename Variant>
std::string encode_line(Variant message, std::string_view type) {
    json object = std::visit([](auto& one) { return write_value(one); }, message);
    object["type"] = type;
    return std::string(kMarker) + dump_json(object) + "\n";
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

// The JSON library takes a string byte by byte and copies it several times. The two strings of Content can
// have many megabytes, so they are put into and cut out of the line directly. The library sorts the keys.
constexpr std::array<std::pair<std::string_view, std::string Content::*>, 2> kLargeFields{
    {{R"("attributes":")", &Content::attributes}, {R"("manifest":")", &Content::manifest}}};

std::string encode_content(const Content& content, std::string_view type) {
    std::string line = encode_line(Request(Content{{}, {}, content.draft, content.known_hashes}), type);
    for (const auto& [key, member] : kLargeFields)
        line.insert(line.rfind(key) + key.size(), encode_base64(content.*member));
    return line;
}

/// Returns nothing for a line that does not have the form of encode_content().
std::optional<Request> decode_content(std::string_view line) {
    if (!line.starts_with(std::string(kMarker).append("{").append(kLargeFields.front().first)))
        return std::nullopt;
    Content large;
    std::string rest;
    for (const auto& [key, member] : kLargeFields) {
        const std::size_t at = line.find(key);
        if (at == std::string_view::npos) return std::nullopt;
        rest += line.substr(0, at + key.size());
        line.remove_prefix(at + key.size());
        const std::string_view digits = line.substr(0, line.find('"'));
        std::optional<std::string> bytes = decode_base64(digits);
        if (!bytes) return std::nullopt;
        large.*member = std::move(*bytes);
        line.remove_prefix(digits.size());
    }
    std::optional<Request> request = decode_line<Request>(rest.append(line), kRequestTypes);
    Content* const content = request ? std::get_if<Content>(&*request) : nullptr;
    if (content == nullptr) return std::nullopt;
    for (const auto& [key, member] : kLargeFields) content->*member = std::move(large.*member);
    return request;
}

}  // namespace

std::string encode_request(const Request& request) {
    if (const auto* content = std::get_if<Content>(&request))
        return encode_content(*content, kRequestTypes[request.index()]);
    return encode_line(request, kRequestTypes[request.index()]);
}

std::string encode_reply(const Reply& reply) {
    return encode_line(reply, kReplyTypes[reply.index()]);
}

std::optional<Request> decode_request(std::string_view line) {
    if (auto content = decode_content(line)) return content;
    return decode_line<Request>(line, kRequestTypes);
}

std::optional<Reply> decode_reply(std::string_view line) {
    return decode_line<Reply>(line, kReplyTypes);
}

std::vector<std::string> LineBuffer::add(std::string_view bytes) {
    std::vector<std::string> lines;
    for (std::size_t end = bytes.find('\n'); end != std::string_view::npos; end = bytes.find('\n')) {
        partial_ += bytes.substr(0, end);
        lines.push_back(std::exchange(partial_, {}));
        bytes.remove_prefix(end + 1);
    }
    if (partial_.size() > max_bytes_) partial_.clear();
    partial_ += bytes;
    return lines;
}

}  // namespace shoal::client::push
