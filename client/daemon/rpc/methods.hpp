#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <unordered_map>

#include "client/daemon/api/audit_control.hpp"
#include "client/daemon/api/channels.hpp"
#include "client/daemon/api/engine.hpp"
#include "client/daemon/api/mirror_control.hpp"
#include "common/posix/local_user.hpp"

/// The methods of the protocol: arguments in, arguments of the answer out (null: none). What cannot be done
/// throws Error.
namespace shoal::daemon {

using Method = nlohmann::json (*)(Engine&, const nlohmann::json& arguments);
using MethodTable = std::unordered_map<std::string, Method>;

/// Where RpcCall notes why a torrent's file could not be read.
inline constexpr const char* kRefused = "shoal-refused";

void add_session_methods(MethodTable& table);
void add_torrent_methods(MethodTable& table);
/// Asks the engine only for what the requested fields need. Unknown fields are left out, as Transmission
/// does.
nlohmann::json torrent_get(Engine& engine, const nlohmann::json& arguments);

/// Those of the channels that this machine follows; Transmission knows none of them.
using ChannelMethod = nlohmann::json (*)(Channels&, const nlohmann::json& arguments);
ChannelMethod find_channel_method(const std::string& name);

using MirrorMethod = nlohmann::json (*)(MirrorControl&, const nlohmann::json& arguments);
MirrorMethod find_mirror_method(const std::string& name);

/// `content-verify`: starts an audit of the torrents `ids` and, with `blobs`, of the mirror's cache. With the
/// `id` of an earlier answer, it returns the state of that audit instead.
nlohmann::json content_verify(const Engine& engine, AuditControl& audits, const nlohmann::json& arguments);

/// `content-status`: whether the torrent or channel `name` can be used, at `release` or later. The answer's
/// `state` is "ready" with `path`, "waiting" with `why`, or "failed" with `why` and the exit `code`. Both
/// `shoal wait` and the Python module poll it, so that they follow the same rules.
/// @param reader  a user whom the daemon does not obey. Content that this user may not read seems absent.
nlohmann::json content_status(const Engine& engine, const Channels& channels, const nlohmann::json& arguments,
                              const std::optional<LocalUser>& reader);

}  // namespace shoal::daemon
