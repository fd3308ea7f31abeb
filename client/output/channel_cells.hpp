#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>

#include "common/text/printable.hpp"

/// Table cells from the JSON of a host or a followed channel.
namespace shoal::client {

inline std::string text_cell(const nlohmann::json& from, const char* key) {
    return printable(from.value(key, std::string()));
}

/// A release's number, or "-" for none.
inline std::string release_cell(const nlohmann::json& from, const char* key) {
    const std::int64_t number = from.value(key, std::int64_t{0});
    return number == 0 ? "-" : std::to_string(number);
}

inline std::string labels_cell(const nlohmann::json& from) {
    std::string labels;
    for (const nlohmann::json& label : from.value("labels", nlohmann::json::array()))
        labels += (labels.empty() ? "" : ",") + printable(label.get<std::string>());
    return labels;
}

}  // namespace shoal::client
