#pragma once

#include <fmt/format.h>

#include <concepts>
#include <cstdint>
#include <limits>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "channel/reports.hpp"
#include "channel/wave.hpp"
#include "common/base/error.hpp"

/// Reads and writes a struct as JSON. Its `for_each_field(value, field)` calls `field(key, member, rule)` for
/// each member. Unknown keys are ignored and absent ones keep their defaults, so fields can be added freely.
namespace shoal::channel {

struct FieldRule {
    /// Of a number, or of the bytes of a text or the items of a list.
    std::int64_t max = std::numeric_limits<std::int64_t>::max();
    bool required = false;
    std::int64_t min = 0;  ///< of a number, or of the bytes of a text
};

/// For Unix seconds and durations, so that sums of them cannot overflow.
inline constexpr FieldRule kSecondsRule{std::int64_t{1} << 40};

void for_each_phase(PhaseSeconds& seconds, const auto& field) {
    field("download_seconds", seconds.download, kSecondsRule);
    field("check_seconds", seconds.check, kSecondsRule);
    field("health_seconds", seconds.health, kSecondsRule);
}

template <class Value>
concept OptionalField = std::same_as<Value, std::optional<typename Value::value_type>>;
template <class Value>
concept ListField = std::same_as<Value, std::vector<typename Value::value_type>>;

template <class Struct>
nlohmann::ordered_json write_fields(Struct value, bool with_defaults);
template <class Struct>
Struct read_fields(const nlohmann::json& from);

/// Cuts a text that is too long.
template <class Value>
nlohmann::ordered_json write_field(const Value& value, const FieldRule& rule, bool with_defaults) {
    if constexpr (OptionalField<Value>) {
        return value ? write_field(*value, rule, with_defaults) : nlohmann::ordered_json();
    } else if constexpr (ListField<Value>) {
        nlohmann::ordered_json list = nlohmann::ordered_json::array();
        for (const auto& item : value) list.push_back(write_field(item, {}, with_defaults));
        return list;
    } else if constexpr (std::same_as<Value, std::string>) {
        auto size = static_cast<std::size_t>(rule.max);
        while (size > 0 && size < value.size() && (value[size] & 0xc0) == 0x80) --size;  // within a character
        return value.substr(0, size);
    } else if constexpr (std::is_arithmetic_v<Value>) {
        return value;
    } else {
        return write_fields(value, with_defaults);
    }
}

/// @param with_defaults  false: leaves out the optional fields that have their default
template <class Struct>
nlohmann::ordered_json write_fields(Struct value, bool with_defaults) {
    nlohmann::ordered_json out = nlohmann::ordered_json::object();
    for_each_field(value, [&]<class Value>(const char* key, const Value& member, const FieldRule& rule) {
        if (with_defaults || rule.required || member != Value{})
            out[key] = write_field(member, rule, with_defaults);
    });
    return out;
}

/// The only lists of texts are those of labels.
template <class Value>
void read_field(const nlohmann::json& from, const char* key, Value& value, const FieldRule& rule) {
    const auto require = [&](bool holds, std::string_view what) {
        if (!holds) throw Error(ExitCode::kRefused, key, fmt::format("is not {}", what));
    };
    const auto fits = [&](auto size) {
        return size >= static_cast<decltype(size)>(rule.min) && size <= static_cast<decltype(size)>(rule.max);
    };
    const auto require_size = [&](bool holds, std::string_view what) {
        if (!holds) require(false, fmt::format(fmt::runtime(what), rule.min, rule.max));
    };
    if constexpr (OptionalField<Value>) {
        if (!from.is_null()) read_field(from, key, value.emplace(), rule);
    } else if constexpr (ListField<Value>) {
        require_size(from.is_array() && fits(from.size()), "a list of {} to {} items");
        for (const nlohmann::json& item : from) read_field(item, key, value.emplace_back(), {});
        if constexpr (std::same_as<typename Value::value_type, std::string>)
            for (const std::string& label : value) require(label_problem(label).empty(), "a list of labels");
    } else if constexpr (std::same_as<Value, std::string>) {
        require_size(from.is_string() && fits(from.get_ref<const std::string&>().size()),
                     "a string of {} to {} bytes");
        value = from.get<std::string>();
    } else if constexpr (std::same_as<Value, bool>) {
        require(from.is_boolean(), "true or false");
        value = from.get<bool>();
    } else if constexpr (std::integral<Value>) {
        require_size(from.is_number_unsigned() && fits(from.get<std::uint64_t>()),
                     "an integer from {} to {}");
        value = from.get<Value>();
    } else if constexpr (std::floating_point<Value>) {
        require_size(from.is_number() && fits(from.get<double>()), "a number from {} to {}");
        value = from.get<Value>();
    } else {
        value = read_fields<Value>(from);
    }
}

/// Throws Error (kRefused).
template <class Struct>
Struct read_fields(const nlohmann::json& from) {
    if (!from.is_object()) throw Error(ExitCode::kRefused, "the body", "is not a JSON object");
    Struct value;
    for_each_field(value, [&](const char* key, auto& member, const FieldRule& rule) {
        if (const auto found = from.find(key); found != from.end())
            read_field(*found, key, member, rule);
        else if (rule.required)
            throw Error(ExitCode::kRefused, key, "is missing");
    });
    return value;
}

}  // namespace shoal::channel
