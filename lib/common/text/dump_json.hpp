#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

/// Use these instead of json::dump(), which takes seconds to compile in each library that calls it.
namespace shoal {

/// Bytes that are not UTF-8 become U+FFFD.
/// @param indent  spaces for each level; negative: everything is on one line
std::string dump_json(const nlohmann::json& value, int indent = -1);
std::string dump_json(const nlohmann::ordered_json& value, int indent = -1);

/// For text that must not change: throws nlohmann::json::type_error if a string is not UTF-8.
std::string dump_json_exactly(const nlohmann::json& value);

}  // namespace shoal
