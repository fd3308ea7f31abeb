#include "common/text/parse_json.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <limits>
#include <nlohmann/json.hpp>
#include <vector>

namespace shoal {

JsonSize measure_json(std::string_view text) {
    JsonSize size;
    std::size_t depth = 0;
    bool in_string = false;
    bool escaped = false;
    for (const char c : text) {
        if (in_string) {
            in_string = escaped || c != '"';
            escaped = !escaped && c == '\\';
        } else if (c == '"') {
            in_string = true;
        } else if (c == '[' || c == '{') {
            size.depth = std::max(size.depth, ++depth);
            ++size.values;
        } else if (c == ',') {
            ++size.values;
        } else if ((c == ']' || c == '}') && depth > 0) {
            --depth;
        }
    }
    return size;
}

nlohmann::json parse_json(std::string_view text) {
    using nlohmann::json;
    constexpr int kErrorId = 599;  // The library does not use this one.
    if (measure_json(text).depth > kMaxJsonDepth)
        throw json::other_error::create(kErrorId, "nested too deeply", nullptr);
    // With a callback, the library's parser takes quadratic time for an array of objects.
    json document = json::parse(text);
    std::vector<json*> pending{&document};
    while (!pending.empty()) {
        json& value = *pending.back();
        pending.pop_back();
        constexpr double kMost = std::numeric_limits<std::int32_t>::max();
        if (value.is_number_float() && std::abs(value.get<double>()) > kMost) value = nullptr;
        if (value.is_number_float() && value.get<double>() <= -1) value = value.get<std::int64_t>();
        if (!value.is_structured()) continue;
        for (json& inner : value) pending.push_back(&inner);
    }
    return document;
}

nlohmann::json try_parse_json(std::string_view text) {
    return nlohmann::json::parse(text, nullptr, false);
}

}  // namespace shoal
