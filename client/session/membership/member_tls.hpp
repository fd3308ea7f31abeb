#pragma once

#include <boost/asio/ssl/context.hpp>
#include <chrono>
#include <libtorrent/extensions.hpp>
#include <libtorrent/session_handle.hpp>
#include <map>
#include <memory>
#include <optional>

#include "client/session/internals/tls_sockets.hpp"
#include "client/session/membership/member_credentials.hpp"
#include "client/session/membership/member_keys.hpp"
#include "client/session/membership/tracker_trust.hpp"

namespace shoal::client {

/// The plugin that carries out Membership::tls in one session. It dials every peer with TLS. Only with an
/// admitted address does it also accept plain connections, and dial again without TLS if no TLS answers.
class MemberTls : public lt::plugin {
  public:
    /// Adds the plugin to a session that is about to start. This and update() throw as MemberCredentials.
    static std::shared_ptr<MemberTls> add_to(lt::session_params& params,
                                             std::shared_ptr<const MemberKeys> keys);

    /// Applies the current membership, and returns when it has taken effect. Not for the network thread.
    void update();

    lt::feature_flags_t implemented_features() override { return tick_feature | alert_feature; }
    void added(const lt::session_handle& session) override;
    std::shared_ptr<lt::torrent_plugin> new_torrent(const lt::torrent_handle&, lt::client_data_t) override {
        return dialler_;
    }
    void on_alert(const lt::alert* alert) override;
    void on_tick() override;
    void abort() override;

  private:
    class Dialler;
    class AdmittedPeer;
    using Clock = std::chrono::steady_clock;

    void apply(const Membership& membership);

    std::shared_ptr<const MemberKeys> keys_;
    lt::session_handle session_;
    bool tls_ = false;
    bool has_utp_ = false;  ///< without TLS, the session dials with uTP
    std::optional<boost::asio::ssl::context> context_;
    std::optional<MemberCredentials> credentials_;
    TrackerTrust trackers_;
    std::shared_ptr<internals::TlsListener> listener_;
    std::shared_ptr<lt::torrent_plugin> dialler_;
    std::map<lt::tcp::endpoint, Clock::time_point> plain_until_;  ///< admitted peers that have no TLS
};

}  // namespace shoal::client
