#pragma once

#include <libtorrent/extensions.hpp>
#include <libtorrent/session_handle.hpp>
#include <memory>
#include <optional>

#include "client/session/internals/ssl_torrents.hpp"
#include "client/session/membership/member_certificates.hpp"
#include "client/swarm/membership.hpp"

namespace shoal::client {

/// The plugin that carries out Membership::tls in one session: its ports accept only TLS, and all its
/// torrents are SSL torrents with MemberCertificates.
class MemberTls : public lt::plugin {
  public:
    /// Adds the plugin to a session that is about to start. This and update() throw as MemberCertificates.
    static std::shared_ptr<MemberTls> add_to(lt::session_params& params, const Membership& membership);

    /// Returns when the change has taken effect. Not for the network thread.
    void update(const Membership& membership);

    lt::feature_flags_t implemented_features() override { return tick_feature; }
    void added(const lt::session_handle& session) override;
    std::shared_ptr<lt::torrent_plugin> new_torrent(const lt::torrent_handle& torrent,
                                                    lt::client_data_t) override;
    void on_tick() override;

  private:
    class Outgoing;

    void switch_transport();

    lt::session_handle session_;
    bool tls_ = false;
    MemberCertificates certificates_;
    std::optional<internals::SslTorrents> torrents_;
    std::shared_ptr<lt::torrent_plugin> outgoing_;
};

}  // namespace shoal::client
