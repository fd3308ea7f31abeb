#pragma once

#include <functional>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "common/http/message.hpp"
#include "tracker/access/access_lists.hpp"
#include "tracker/channels/channel_recovery.hpp"
#include "tracker/channels/channels.hpp"
#include "tracker/channels/package_handout.hpp"
#include "tracker/model/record.hpp"
#include "tracker/web/head_streams.hpp"
#include "tracker/web/partial_uploads.hpp"

namespace shoal::tracker {

/// /api/v1/channels, what is below it, and /api/v1/hosts. Thread-safe.
class ChannelRoutes {
  public:
    struct Calls {
        /// May who sent the request do what needs this role? Else the answer says why.
        std::function<bool(const http::Request&, Role, http::Response&)> allows;
        /// As Api's.
        std::function<bool()> persist;
        std::function<UnixSeconds()> now;
        /// Called for each release that was published: its peers may announce it.
        std::function<void(const channel::Release&)> published;
        /// Whether the request comes from a host without the fleet's newest secret.
        std::function<bool(const http::Request&)> lacks_newest_secret;
        /// Whether the request needs no access key for what this role may do.
        std::function<bool(const http::Request&, Role)> is_trusted;
        /// How many bytes a body from the same sender may have.
        std::function<std::size_t(const http::Request&)> body_limit;
    };

    ChannelRoutes(Channels& channels, Calls calls);

    [[nodiscard]] static bool owns(std::string_view path);
    void handle(const http::Request& request, http::Response& response);

    /// Whether the request has access keys, and its route deals only with the channels that they fit.
    [[nodiscard]] static bool checks_access_keys(const http::Request& request);
    /// Whether it has the access key of a channel that keeps this release.
    [[nodiscard]] bool has_key_to_release(const http::Request& request, const InfoHash& release) const;

    /// How many bytes a body may have with a publisher's or the admin token; without one the API's own limit
    /// holds.
    static constexpr std::size_t kMaxBodyBytes = kMaxReleaseManifestBytes + (std::size_t{64} << 10);

    /// Whether a follower may send the release that this request is for without a token.
    [[nodiscard]] bool accepts_recovery(const http::Request& request) const;

    /// Says the current heads again to who listens: a head that came between a listener's first answer and
    /// its joining would else be lost, and a connection that says nothing may be cut. Called once a second.
    void remind();
    /// Says a channel's current head to who listens, or ends their streams if it is gone.
    void tell(std::string_view name);

  private:
    /// Whether the channel exists for the sender of the request.
    [[nodiscard]] bool may_use(const http::Request& request, std::string_view name, Role needed) const;
    void route(const http::Request& request, http::Response& response);
    void take_part(const http::Request& request, http::Response& response);
    void list(const http::Request& request, http::Response& response) const;
    void put_root(const http::Request& request, http::Response& response);
    void read(const http::Request& request, std::string_view name, http::Response& response);
    static void read_root(const ChannelView& view, std::string_view version, http::Response& response);
    void read_release(const http::Request& request, const ChannelView& view, http::Response& response);
    void publish(const http::Request& request, std::string_view name, http::Response& response);
    void take_release(const http::Request& request, std::string_view name, http::Response& response);
    void note(const http::Request& request, std::string_view channel, std::string what);
    void take_report(const http::Request& request, std::string_view name, http::Response& response);
    /// Returns the answer to a report, which may ask for a missing release.
    std::string request_for_release(std::string_view name, std::int64_t now);
    void recover_release(const http::Request& request, std::string_view name, http::Response& response);
    /// Logs a change of the channel's publication, and announces it.
    void published(const http::Request& request, std::string_view name, const ChannelAnswer& answer,
                   std::string_view remark = {});
    void take_change(const http::Request& request, std::string_view name, http::Response& response);
    void conclude_rollout(const http::Request& request, std::string_view name, http::Response& response);
    void take_heartbeat(const http::Request& request, std::string_view name, http::Response& response);
    void forget_host(const http::Request& request, std::string_view name, http::Response& response);
    void remove(const http::Request& request, std::string_view name, http::Response& response);
    void hosts(const http::Request& request, http::Response& response);

    Channels& channels_;
    Calls calls_;
    ChannelRecovery recovery_;
    PackageHandout handout_;
    HeadStreams streams_{channels_.table};
    PartialUploads uploads_;
    unsigned seconds_ = 0;  ///< since the last reminder; of the thread that calls remind()
};

}  // namespace shoal::tracker
