#include "client/session/membership/member_tls.hpp"

#include <libtorrent/session_params.hpp>
#include <libtorrent/torrent_status.hpp>
#include <string>
#include <utility>

#include "client/session/internals/tls_connection.hpp"
#include "client/session/wire/network_thread.hpp"
#include "common/text/text.hpp"

namespace shoal::client {
namespace {

/// libtorrent marks a port for SSL torrents with an 's'.
std::string listen_interfaces(const lt::settings_pack& settings, bool tls) {
    std::string marked;
    for (std::string_view endpoint : split_at(settings.get_str(lt::settings_pack::listen_interfaces), ',')) {
        if (endpoint.ends_with('s')) endpoint.remove_suffix(1);
        marked.append(marked.empty() ? "" : ",").append(endpoint).append(tls ? "s" : "");
    }
    return marked;
}

/// A torrent announces only from the ports of its own kind.
void announce_from_new_ports(const lt::torrent_handle& torrent) {
    torrent.force_reannounce(0, -1, lt::torrent_handle::ignore_min_interval);
}

}  // namespace

class MemberTls::Outgoing : public lt::torrent_plugin {
  public:
    explicit Outgoing(MemberCertificates& certificates) : certificates_(certificates) {}

    std::shared_ptr<lt::peer_plugin> new_connection(const lt::peer_connection_handle& connection) override {
        if (connection.type() != lt::connection_type::bittorrent || !connection.is_outgoing()) return nullptr;
        if (SSL* const ssl = internals::tls_connection(connection)) {
            // The server name is the info-hash, and would not be encrypted.
            SSL_ctrl(ssl, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, nullptr);
            certificates_.apply_to(ssl);
        }
        return nullptr;
    }

  private:
    MemberCertificates& certificates_;
};

std::shared_ptr<MemberTls> MemberTls::add_to(lt::session_params& params, const Membership& membership) {
    auto plugin = std::make_shared<MemberTls>();
    plugin->tls_ = membership.tls;
    if (membership.tls) plugin->certificates_.set_keys(membership.peer_keys);
    params.settings.set_str(lt::settings_pack::listen_interfaces,
                            listen_interfaces(params.settings, membership.tls));
    params.extensions.push_back(plugin);
    return plugin;
}

void MemberTls::added(const lt::session_handle& session) {
    session_ = session;
    torrents_.emplace(session, [this](SSL* incoming) { certificates_.apply_to(incoming); });
    outgoing_ = std::make_shared<Outgoing>(certificates_);
}

std::shared_ptr<lt::torrent_plugin> MemberTls::new_torrent(const lt::torrent_handle& torrent,
                                                           lt::client_data_t) {
    if (tls_) {
        torrents_->set_ssl(torrent, true);
        // A torrent with no files to check has tried to announce before it got its plugins.
        if (torrent.status({}).state != lt::torrent_status::checking_resume_data)
            announce_from_new_ports(torrent);
    }
    return outgoing_;
}

void MemberTls::on_tick() {
    torrents_->expire_handshakes(internals::SslTorrents::Clock::now(), std::chrono::seconds(10));
}

void MemberTls::update(const Membership& membership) {
    on_network_thread(session_, [&] {
        if (membership.tls) certificates_.set_keys(membership.peer_keys);
        if (std::exchange(tls_, membership.tls) != membership.tls) switch_transport();
    });
}

void MemberTls::switch_transport() {
    lt::settings_pack settings;
    settings.set_str(lt::settings_pack::listen_interfaces, listen_interfaces(session_.get_settings(), tls_));
    session_.apply_settings(std::move(settings));
    for (const lt::torrent_handle& torrent : session_.get_torrents()) {
        torrents_->set_ssl(torrent, tls_);
        announce_from_new_ports(torrent);
    }
}

}  // namespace shoal::client
