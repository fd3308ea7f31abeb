#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "common/base/error.hpp"

/// Translates between the JSON-RPC 2.0 of Transmission 4.1, whose names are all in snake_case, and the older
/// protocol in which the methods are written (docs/rpc-spec.md of Transmission 4.1 and 4.0).
namespace shoal::daemon::json_rpc {

/// The codes of JSON-RPC 2.0, section 5.1, and Transmission's own.
enum class Code : int {
    kParseError = -32700,
    kInvalidRequest = -32600,
    kMethodNotFound = -32601,
    kInvalidParams = -32602,
    kInternalError = -32603,
    kSystemError = 5,
    kHttpError = 8,
    kCorruptTorrent = 9,
};

Code code_of(ExitCode failure);
/// The value of a response's `error`.
nlohmann::json error_object(Code code, const std::string& why);

/// "torrent_get" -> "torrent-get"
std::string old_method(std::string_view method);
/// @param method  its old name
nlohmann::json old_arguments(std::string_view method, nlohmann::json params);
/// The `result` for the `arguments` of an old answer.
nlohmann::json new_result(nlohmann::json arguments);

}  // namespace shoal::daemon::json_rpc
