#pragma once

#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "client/daemon/api/torrent_view.hpp"

namespace shoal::daemon {

/// Reads one torrent or blob, which is served meanwhile. Both functions are empty if it is gone.
struct ContentCheck {
    /// For any thread. Returns what is damaged, or nothing. An exception counts as damage too.
    std::function<std::string(const std::stop_token&)> find_damage;
    /// Takes that result on the main thread. Returns false if the content has been moved or removed since.
    std::function<bool(const std::string&)> repair;
};

struct AuditItem {
    std::string name;
    /// Throws Error if the content cannot be checked: kMismatch if it is known to be damaged.
    std::function<ContentCheck()> prepare;
};

struct AuditResult {
    std::string name;
    std::string result;  ///< "intact", "damaged" or "unchecked"
    std::string why;
};

/// What the RPC can do with audits. It is used on the daemon's main thread.
class AuditControl {
  public:
    virtual ~AuditControl() = default;

    /// Returns the audit's ID. Throws Error if too many are running.
    /// @param blobs  whether to check the mirror's cache too
    virtual std::string start(const std::vector<TorrentNumber>& torrents, bool blobs) = 0;
    /// Returns nothing while the audit runs. Throws Error for an unknown ID.
    [[nodiscard]] virtual std::optional<std::vector<AuditResult>> results(const std::string& id) const = 0;
};

}  // namespace shoal::daemon
