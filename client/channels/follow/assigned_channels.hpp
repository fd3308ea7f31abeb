#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "channel/root.hpp"
#include "client/channels/follow/follow_store.hpp"
#include "client/fleet/fleet_access.hpp"
#include "common/fetch/http_loop.hpp"

namespace shoal::daemon {

/// The labels of this host, and the channels that it is to begin following because of them. A tracker only
/// names those channels. Each one counts if the fleet's key has signed a root with one of the labels, and if
/// that root is no older than the one that has withdrawn the channel.
class AssignedChannels {
  public:
    /// All three outlive this object.
    AssignedChannels(const FollowStore& store, fetch::HttpRequests& http, const client::FleetAccess& fleet);

    [[nodiscard]] const std::vector<std::string>& labels() const { return labels_; }
    /// False if the stored labels could not be read. Nothing may be withdrawn then.
    [[nodiscard]] bool knows_labels() const { return !is_damaged_; }
    /// Throws Error: kUsage, kFileSystem.
    void set_labels(std::vector<std::string> labels);

    /// Asks a tracker for the roots of these channels, which it has listed and the host does not follow.
    void offer(const std::string& server, const std::vector<std::string>& names);
    /// Returns the record with which to follow a channel, if this is a root that assigns it. It has the
    /// choices that were made on this host before a withdrawal, and otherwise no folder.
    std::optional<FollowRecord> take(const fetch::HttpLoop::News& news);
    /// Leaves a channel alone until the next start, or until the labels change.
    void decline(const std::string& name) { declined_.insert(name); }

    /// Remembers a channel that is about to be withdrawn, and its root. Throws Error (kFileSystem).
    void withdraw(const std::string& name, const FollowRecord& record);
    [[nodiscard]] bool was_withdrawn(const std::string& name) const { return withdrawn_.contains(name); }
    /// Deletes the releases of withdrawn channels that nothing uses. Call it every few seconds.
    void delete_withdrawn();
    /// Ends that for a channel that is followed again.
    void forget(const std::string& name);

    void note_problem(const std::string& name, const std::string& why);
    /// Why the host does not follow a channel that is listed for it; empty: there is none.
    [[nodiscard]] std::string problem() const;

  private:
    struct Request {
        std::string name;
        std::string url;
        std::optional<channel::SignedRoot> trusted{};  ///< an earlier root, if the fleet's key was replaced
        std::int64_t newest = 0;                       ///< its version; 0: that root is being asked for
    };

    void ask(Request request, const std::string& query);
    [[nodiscard]] std::optional<channel::SignedRoot> trusted_root(Request request, const std::string& file);
    void save() const;

    const FollowStore& store_;
    fetch::HttpRequests& http_;
    const client::FleetAccess& fleet_;
    std::vector<std::string> labels_;
    bool is_damaged_ = false;
    std::map<std::string, FollowRecord> withdrawn_;  ///< their settings, by name
    std::map<std::string, bool> undeleted_;          ///< of those: whether their readers have had time to end
    std::set<std::string> declined_;
    std::map<fetch::HttpRequests::Id, Request> requests_;
    std::map<std::string, std::string> problems_;
};

/// Returns whether a root key in the fleet file has signed this root. Throws Error for an invalid key.
bool is_signed_by_fleet(const channel::SignedRoot& root, const client::FleetAccess& fleet);

}  // namespace shoal::daemon
