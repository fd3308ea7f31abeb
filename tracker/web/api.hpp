#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/http/event_channel.hpp"
#include "common/http/message.hpp"
#include "tracker/access/access_lists.hpp"
#include "tracker/model/record.hpp"
#include "tracker/web/answer_routes.hpp"
#include "tracker/web/channel_routes.hpp"
#include "tracker/web/torrent_list.hpp"
#include "tracker/web/torrent_registry.hpp"
#include "tracker/web/vitals.hpp"

namespace shoal::tracker {

class AccessControl;
class Leases;
class SwarmTable;

/// Everything under /api/: each answer is JSON (but the events), also each error. Thread-safe.
class Api {
  public:
    /// @param admin_token  lets its bearer do everything, beside the tokens of `access`
    /// @param persist  writes what has changed; true when it is on the disk, or where there is no store
    Api(SwarmTable& swarms, AccessControl& access, Channels& channels, Leases& leases,
        std::optional<std::string> admin_token, std::function<UnixSeconds()> now,
        std::function<Vitals()> vitals, std::function<bool()> persist);

    [[nodiscard]] static bool owns(std::string_view path);
    void handle(const http::Request& request, http::Response& response);

    /// What the token in its Authorization header allows.
    [[nodiscard]] Role role_of(const http::Request& request) const;

    /// Whether a tracker without a fleet lets a route see this request, although it has no token.
    [[nodiscard]] bool admits(const http::Request& request) const;

    /// How long a request's body may be: a manifest needs more than others, from who may send one.
    [[nodiscard]] std::size_t body_limit(const http::Request& request) const;
    /// Puts into JSON what the server refused by itself. Leaves other paths' answers alone.
    void refuse(const http::Request& request, http::Response& response) const;

    /// Once a second: sends the state of the fleet to the subscribers of /events, which costs nothing while
    /// nobody has, and now and then the heads of channels to who follows them.
    void publish();
    void remove_unused_releases() { registry_.remove_unused_releases(now_()); }
    /// Another tracker has changed that channel: who follows it here is told.
    void tell_channel(std::string_view name) { channels_.tell(name); }

    [[nodiscard]] Vitals vitals() const { return vitals_(); }
    /// Adds the release of each host, which only the metrics need.
    [[nodiscard]] Vitals vitals_with_hosts() const;
    /// The registered torrents with their progress, for the metrics: the first `most` of the list.
    [[nodiscard]] std::vector<SwarmView> registered(std::size_t most) const;

  private:
    void torrents(const http::Request& request, http::Response& response);
    void torrent(const http::Request& request, std::string_view hash, http::Response& response);
    void list_torrents(const http::Request& request, http::Response& response) const;
    void add_torrent(const http::Request& request, http::Response& response);
    void remove_torrent(const http::Request& request, const InfoHash& info_hash, http::Response& response);
    void events(http::Response& response) const;
    [[nodiscard]] bool may_operate(const http::Request& request) const {
        return role_of(request) == Role::kOperate;
    }
    [[nodiscard]] bool authorized(const http::Request& request, http::Response& response) const;
    /// Also who has no token, where none is asked for.
    [[nodiscard]] bool allows(const http::Request& request, Role needed, http::Response& response) const;
    [[nodiscard]] TorrentList list(const TorrentFilter& filter) const;
    /// With their progress. @param named  see SwarmTable::swarm()
    [[nodiscard]] std::vector<SwarmView> views(const std::vector<InfoHash>& torrents,
                                               std::size_t named) const;
    [[nodiscard]] std::string fleet() const;

    SwarmTable& swarms_;
    AccessControl& access_;
    const Channels& channel_state_;
    Leases& leases_;
    std::optional<std::string> admin_token_;
    std::function<UnixSeconds()> now_;
    std::function<Vitals()> vitals_;
    std::function<bool()> persist_;
    TorrentRegistry registry_;
    ChannelRoutes channels_;
    AnswerRoutes answers_;
    std::shared_ptr<http::EventChannel> channel_ = std::make_shared<http::EventChannel>();
};

}  // namespace shoal::tracker
