#pragma once

#include <nlohmann/json.hpp>
#include <string_view>

#include "common/base/error.hpp"

namespace shoal::client {

/// What `read` makes of a tracker's JSON. Where that is not what docs/openapi.yaml describes, as behind a
/// proxy that answers with a page of its own, it is an Error (kFailed) in place of the JSON library's.
/// @param source  whose JSON it is, for people
template <typename Read>
auto read_tracker_json(std::string_view source, const Read& read) {
    try {
        return read();
    } catch (const nlohmann::json::exception&) {
        throw Error(ExitCode::kFailed, source, "its response is not in shoal-tracker's format",
                    "use the same version of shoal everywhere, and no proxy that changes answers");
    }
}

}  // namespace shoal::client
