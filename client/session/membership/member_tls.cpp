#include "client/session/membership/member_tls.hpp"

#include <libtorrent/alert_types.hpp>
#include <libtorrent/bdecode.hpp>
#include <libtorrent/session_params.hpp>
#include <utility>

#include "client/session/internals/peer_list.hpp"
#include "client/session/membership/member_proof.hpp"
#include "client/session/membership/refusal_log.hpp"
#include "client/session/wire/connection.hpp"
#include "client/session/wire/endpoint.hpp"
#include "client/session/wire/network_thread.hpp"

namespace shoal::client {
namespace {

constexpr std::chrono::seconds kHandshakeTimeout{10};

Endpoint endpoint_of(const lt::tcp::endpoint& peer) {
    return from_libtorrent(peer.address(), peer.port());
}

}  // namespace

/// An outgoing connection to an admitted address, at which there may be a member or a standard client.
class MemberTls::AdmittedPeer : public lt::peer_plugin {
  public:
    AdmittedPeer(MemberTls& owner, lt::peer_connection_handle connection, bool is_plain)
        : owner_(owner), connection_(std::move(connection)), may_lack_tls_(!is_plain) {}

    void on_connected() override { may_lack_tls_ = false; }

    bool on_extension_handshake(const lt::bdecode_node& handshake) override {
        if (handshake.dict_find(kProofKey)) owner_.plain_until_.erase(connection_.remote());
        return true;
    }

    void on_disconnect(const lt::error_code& error) override {
        const bool hung_up = is_hang_up(error) || error == lt::errors::timed_out;
        if (!may_lack_tls_ || (!hung_up && tls_failure(error) != TlsFailure::kNoTls)) return;
        owner_.plain_until_[connection_.remote()] = Clock::now() + std::chrono::minutes(10);
        internals::reconnect(connection_);
    }

  private:
    MemberTls& owner_;
    lt::peer_connection_handle connection_;
    bool may_lack_tls_;
};

class MemberTls::Dialler : public lt::torrent_plugin {
  public:
    explicit Dialler(MemberTls& owner) : owner_(owner) {}

    std::shared_ptr<lt::peer_plugin> new_connection(const lt::peer_connection_handle& connection) override {
        if (!owner_.tls_ || connection.type() != lt::connection_type::bittorrent || !connection.is_outgoing())
            return nullptr;
        const bool is_admitted = owner_.keys_->admits(endpoint_of(connection.remote()).address);
        const bool is_plain = is_admitted && owner_.plain_until_.contains(connection.remote());
        if (!is_plain) internals::dial_with_tls(connection, *owner_.context_);
        return is_admitted ? std::make_shared<AdmittedPeer>(owner_, connection, is_plain) : nullptr;
    }

  private:
    MemberTls& owner_;
};

std::shared_ptr<MemberTls> MemberTls::add_to(lt::session_params& params,
                                             std::shared_ptr<const MemberKeys> keys) {
    auto plugin = std::make_shared<MemberTls>();
    plugin->keys_ = std::move(keys);
    plugin->has_utp_ = params.settings.get_bool(lt::settings_pack::enable_outgoing_utp);
    plugin->dialler_ = std::make_shared<Dialler>(*plugin);
    plugin->apply(*plugin->keys_->current());
    params.settings.set_bool(lt::settings_pack::enable_outgoing_utp, plugin->has_utp_ && !plugin->tls_);
    params.extensions.insert(params.extensions.begin(), plugin);
    return plugin;
}

void MemberTls::apply(const Membership& membership) {
    tls_ = membership.tls;
    trackers_.update(membership);
    if (!tls_ && !context_) return;
    if (!context_) credentials_.emplace(context_.emplace(boost::asio::ssl::context::tls).native_handle());
    credentials_->set_keys(membership.peer_keys);
}

void MemberTls::added(const lt::session_handle& session) {
    session_ = session;
    trackers_.apply_to(internals::https_context(session));
}

void MemberTls::update() {
    on_network_thread(session_, [&] {
        apply(*keys_->current());
        on_tick();
        lt::settings_pack settings;
        settings.set_bool(lt::settings_pack::enable_outgoing_utp, !tls_);
        if (has_utp_) session_.apply_settings(std::move(settings));
    });
}

void MemberTls::on_alert(const lt::alert* alert) {
    if (alert->type() == lt::listen_succeeded_alert::alert_type) on_tick();
}

void MemberTls::on_tick() {
    if (!context_) return;
    if (!listener_)
        listener_ = std::make_shared<internals::TlsListener>(
            session_, *context_,
            internals::TlsListener::Owner{[this](const lt::address& peer) {
                                              return !tls_ || keys_->admits(endpoint_of({peer, 0}).address);
                                          },
                                          [](const lt::tcp::endpoint& peer, const lt::error_code& error) {
                                              log_refusal(endpoint_of(peer),
                                                          error ? tls_failure(error) : TlsFailure::kNoTls);
                                          }});
    listener_->take_ports();
    listener_->close_older_than(kHandshakeTimeout);
    std::erase_if(plain_until_, [now = Clock::now()](const auto& entry) { return entry.second <= now; });
}

void MemberTls::abort() {
    if (listener_) listener_->close_older_than({});
}

}  // namespace shoal::client
