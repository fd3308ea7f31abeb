#pragma once

#include <cstddef>
#include <nlohmann/json_fwd.hpp>
#include <string_view>

namespace shoal {

/// The maximum nesting of arrays and objects. Copying or printing a value recurses once for each level.
inline constexpr std::size_t kMaxJsonDepth = 64;

struct JsonSize {
    std::size_t depth = 0;   ///< of the most deeply nested array or object
    std::size_t values = 0;  ///< elements and members in all; an empty array or object counts as one
};

/// What parsing `text` would build, found in one pass that allocates nothing. It does not validate.
JsonSize measure_json(std::string_view text);

/// JSON of somebody else. A number with a fraction or an exponent that no 32-bit integer is near to is null
/// here: nothing that we read speaks of one, and turning it into an integer could do anything. One of -1 or
/// less is truncated to an integer, because its conversion to an unsigned type would be undefined too. Throws
/// nlohmann::json::exception, also for nesting beyond kMaxJsonDepth.
nlohmann::json parse_json(std::string_view text);

/// Without those rules. The result is_discarded() if the text is not JSON. Use this instead of
/// json::parse(), which takes seconds to compile in each library that calls it.
nlohmann::json try_parse_json(std::string_view text);

}  // namespace shoal
