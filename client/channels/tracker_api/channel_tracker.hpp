#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "channel/publication.hpp"
#include "client/fleet/fleet_access.hpp"
#include "common/base/error.hpp"
#include "common/fetch/tracker_api.hpp"
#include "manifest/ceiling.hpp"

namespace shoal::client {

/// "http://10.0.0.1:6969/announce" -> "http://10.0.0.1:6969/api/v1/channels". Throws Error (kUsage).
std::string channels_url(std::string_view announce_url);

/// Adds the header with the access keys of channels, unless there are none.
/// @param keys  separated by commas
void add_access_keys(fetch::HttpRequest& request, std::string_view keys);

/// Returns why the tracker that has accepted a request cannot be used, or nothing.
std::string version_problem(const fetch::HttpHead& answer);

/// Makes a tracker of the fleet forget a host, until that reports again. Throws Error.
void forget_host(const std::string& tracker, const fleet::Fleet& fleet, const std::string& id);

/// The tracker has answered, and does not have what was asked for (kFailed).
struct NotAtTracker : Error {
    using Error::Error;
};

/// Another watcher is running for the channel (kRefused).
struct OtherWatcher : Error {
    using Error::Error;
};

/// The channels' part of a tracker's API. What it answers is signed, and for the caller to verify.
class ChannelTracker {
  public:
    /// @param announce_url  as a channel's root has it; the API is at the same host
    /// @param token         a publisher's, or the admin's; empty: none was given; absent: the caller takes
    /// none
    ChannelTracker(std::string_view announce_url, const FleetAccess& fleet,
                   const std::optional<std::string>& token = {});
    /// For who has the channel's file, which takes the place of a token outside a fleet.
    ChannelTracker(std::string_view announce_url, const FleetAccess& fleet, const channel::Root& root,
                   const std::optional<std::string>& token = {})
        : ChannelTracker(announce_url, fleet, token) {
        access_key_ = root.access_key;
    }

    [[nodiscard]] const std::string& url() const { return url_; }

    /// The current publication; empty: nothing was published yet. Like the others it throws Error: kNoPeer
    /// where the tracker cannot be reached, kRefused where it refuses a signature or a sequence, kUsage for a
    /// wrong token, kFailed with its words for all else.
    [[nodiscard]] std::string publication(const std::string& name) const;
    /// Whether these are the bytes of the current head.
    [[nodiscard]] bool has_head(const std::string& name, std::string_view head) const;
    /// What the tracker tells of the channel, as JSON: see docs/openapi.yaml.
    /// @param what  "status", "hosts" or "log"
    [[nodiscard]] std::string ask(const std::string& name, const std::string& what) const;
    /// The channel::Package of a release that the tracker keeps.
    /// @param digest  64 hex digits
    [[nodiscard]] std::string package(const std::string& name, const std::string& digest) const;
    /// The `.channel` file of that version, or the newest one; empty: the tracker does not have it.
    [[nodiscard]] std::string root(const std::string& name,
                                   std::optional<std::int64_t> version = std::nullopt) const;
    /// How many hosts announce that they have the whole torrent; nothing where the tracker does not say.
    /// @param info_hash  40 hex digits
    [[nodiscard]] std::optional<std::int64_t> seeds(const std::string& info_hash) const;
    /// Removes a host from the channel's list. Returns the host's JSON, or nothing if it is not listed.
    /// @param host  its name or id
    [[nodiscard]] std::optional<std::string> forget(const std::string& name, const std::string& host) const;
    /// Returns the JSON of all hosts, whatever they follow.
    [[nodiscard]] std::string fleet_hosts() const;
    /// Returns the JSON of all channels.
    [[nodiscard]] std::string list() const;
    /// Returns false if the tracker does not have the channel.
    [[nodiscard]] bool remove(const std::string& name) const;
    /// Waits for two seconds at most.
    void send_heartbeat(const std::string& name, std::string_view json) const;
    /// Throws Error (kUsage) if the tracker refuses a manifest of this size from this caller.
    void require_size_accepted(const std::string& name, std::uint64_t bytes) const;
    void send_root(std::string_view file) const { send("POST", "", file); }
    /// @param change  a signed channel::Change; may be empty
    void send_publication(const std::string& name, std::string_view bytes, std::string_view change) const {
        send("PUT", "/" + name, bytes, change);
    }
    /// A channel::Package, for a head that comes later.
    void send_package(const std::string& name, std::string_view bytes) const {
        send("PUT", "/" + name + "?release", bytes);
    }
    /// Of a release that the tracker keeps.
    void send_head(const std::string& name, std::string_view bytes, std::string_view change) const {
        send("PUT", "/" + name + "?head", bytes, change);
    }
    /// Returns the JSON of the rollout's record; none: the tracker has none.
    [[nodiscard]] std::optional<std::string> conclude(const std::string& name, std::string_view job) const;
    /// A later state of the current head's change.
    void send_change(const std::string& name, std::string_view change) const;

  private:
    using Answer = fetch::HttpAnswer;
    [[nodiscard]] Answer call(const std::string& method, const std::string& path, std::string_view body,
                              std::chrono::milliseconds timeout = {},
                              const std::vector<std::string>& headers = {}) const;
    void send(const std::string& method, const std::string& path, std::string_view body,
              std::string_view change = {}) const;
    [[noreturn]] void refuse(const Answer& answer) const;

    std::string url_;  ///< of /api/v1/channels
    fetch::TrackerApi api_;
    bool takes_token_;
    std::string access_key_;
};

/// No answer may be larger.
inline constexpr std::size_t kMaxManifestOfRelease = manifest::kMaxManifestBytes;

}  // namespace shoal::client
