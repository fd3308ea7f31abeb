#include "client/session/membership/member_check.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <libtorrent/bdecode.hpp>
#include <libtorrent/entry.hpp>
#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <libtorrent/session_handle.hpp>
#include <string>
#include <utility>
#include <vector>

#include "client/session/internals/handshake.hpp"
#include "client/session/internals/tls_connection.hpp"
#include "client/session/membership/member_credentials.hpp"
#include "client/session/membership/member_proof.hpp"
#include "client/session/membership/refusal_log.hpp"
#include "client/session/wire/connection.hpp"
#include "client/session/wire/endpoint.hpp"

namespace shoal::client {
namespace lt = libtorrent;
namespace {

constexpr int kProofTimeoutSeconds = 10;
constexpr auto kRefusal = lt::errors::banned_by_ip_filter;

/// The plugin of all torrents of a session. Belongs to its network thread.
class MemberCheck : public lt::torrent_plugin, public std::enable_shared_from_this<MemberCheck> {
  public:
    MemberCheck(std::shared_ptr<const MemberKeys> keys, lt::io_context& context)
        : keys_(std::move(keys)), context_(context) {}

    std::shared_ptr<lt::peer_plugin> new_connection(const lt::peer_connection_handle& connection) override;

    [[nodiscard]] const MemberKeys& keys() const { return *keys_; }

    /// Closes the connection after the current read, at whose end libtorrent sends what it has queued.
    void close_after_read(const lt::peer_connection_handle& connection) {
        boost::asio::post(context_, [connection] { hang_up(connection, kRefusal); });
    }

  private:
    std::shared_ptr<const MemberKeys> keys_;
    lt::io_context& context_;
};

class CheckedPeer : public lt::peer_plugin {
  public:
    CheckedPeer(lt::peer_connection_handle connection, std::shared_ptr<MemberCheck> check)
        : connection_(std::move(connection)), check_(std::move(check)) {
        review();
    }

    bool on_handshake(lt::span<const char>) override {
        seconds_left_ = kProofTimeoutSeconds;
        return true;
    }

    void add_handshake(lt::entry& handshake) override {
        const Prover self = connection_.is_outgoing() ? Prover::kCaller : Prover::kListener;
        handshake[kProofKey] = member_proof(check_->keys().current()->peer_keys, ends(), self);
    }

    bool on_extension_handshake(const lt::bdecode_node& handshake) override {
        const auto proof = handshake.dict_find_string_value(kProofKey);
        if (!proof.empty() && proven_.empty() && !closing_ && seconds_left_ > 0) {
            const Prover other = connection_.is_outgoing() ? Prover::kListener : Prover::kCaller;
            proven_ =
                proven_keys({proof.data(), proof.size()}, check_->keys().current()->peer_keys, ends(), other);
            claims_membership_ = true;
            why_ = "it has another secret, or both ends are behind address translation";
            review();
        }
        if (accepted_) return true;
        // If it were closed now, it would still be passed to the remaining plugins. A caller's own proof
        // would also be discarded unsent, so the listener could not log that the secrets differ.
        internals::erase_extended_handshake(handshake);
        if (std::exchange(closing_, true)) return true;
        log_refusal(remote(), why_);
        check_->close_after_read(connection_);
        return true;
    }

    void tick() override {
        if (accepted_ && version_ != check_->keys().version()) {
            review();
            // The peer may have received the new secret since. If not, its next connection is logged.
            if (!accepted_) return hang_up(connection_, kRefusal);
        }
        if (!accepted_ && seconds_left_ >= 0 && seconds_left_-- == 0) refuse();
    }

    void on_disconnect(const lt::error_code& error) override {
        if (seconds_left_ < 0 && has_member_tls() && !check_->keys().admits(remote().address))
            log_refusal(remote(), tls_failure(error));
    }

    bool on_choke() override { return refuse(); }
    bool on_unchoke() override { return refuse(); }
    bool on_interested() override { return refuse(); }
    bool on_not_interested() override { return refuse(); }
    bool on_have(lt::piece_index_t) override { return refuse(); }
    bool on_dont_have(lt::piece_index_t) override { return refuse(); }
    bool on_bitfield(const lt::bitfield&) override { return refuse(); }
    bool on_have_all() override { return refuse(); }
    bool on_have_none() override { return refuse(); }
    bool on_allowed_fast(lt::piece_index_t) override { return refuse(); }
    bool on_request(const lt::peer_request&) override { return refuse(); }
    bool on_piece(const lt::peer_request&, lt::span<const char>) override { return refuse(); }
    bool on_cancel(const lt::peer_request&) override { return refuse(); }
    bool on_reject(const lt::peer_request&) override { return refuse(); }
    bool on_suggest(lt::piece_index_t) override { return refuse(); }
    bool on_extended(int, int, lt::span<const char>) override { return refuse(); }

  private:
    [[nodiscard]] Endpoint remote() const {
        return from_libtorrent(connection_.remote().address(), connection_.remote().port());
    }

    [[nodiscard]] bool has_member_tls() const {
        return MemberCredentials::are_used_by(internals::tls_connection(connection_));
    }

    [[nodiscard]] ConnectionEnds ends() const {
        const lt::tcp::endpoint local = connection_.local_endpoint();
        ConnectionEnd own{internals::own_peer_id(connection_),
                          from_libtorrent(local.address(), local.port())};
        ConnectionEnd other{connection_.pid().to_string(), remote()};
        // A relay learns nothing from TLS, so a tunnel may replace both endpoints.
        if (has_member_tls()) own.endpoint = other.endpoint = {};
        return connection_.is_outgoing() ? ConnectionEnds{own, other} : ConnectionEnds{other, own};
    }

    /// Decides with the current membership whether the peer is accepted.
    void review() {
        const auto membership = check_->keys().current();
        version_ = membership->version;
        const bool lacks_tls = membership->tls && internals::tls_connection(connection_) == nullptr;
        // An admitted address does not let a member go without TLS.
        accepted_ =
            (check_->keys().admits(remote().address) && !(lacks_tls && claims_membership_)) ||
            (!lacks_tls && std::ranges::find_first_of(proven_, membership->peer_keys) != proven_.end());
        if (lacks_tls && claims_membership_) why_ = "it has a fleet file, but does not use TLS";
    }

    /// Closes the connection unless the peer is accepted.
    /// @return whether it did so, in which case libtorrent drops the message
    bool refuse() {
        if (accepted_) return false;
        if (closing_) return true;
        log_refusal(remote(), why_);
        hang_up(connection_, kRefusal);
        return true;
    }

    lt::peer_connection_handle connection_;
    std::shared_ptr<MemberCheck> check_;
    std::vector<std::string> proven_;
    bool claims_membership_ = false;
    bool accepted_ = false;
    bool closing_ = false;   ///< its extended handshake was refused
    int version_ = 0;        ///< of the membership that decided `accepted_`
    int seconds_left_ = -1;  ///< for the proof; negative before the handshake, which libtorrent times itself
    const char* why_ = "it sent no proof of membership";
};

std::shared_ptr<lt::peer_plugin> MemberCheck::new_connection(const lt::peer_connection_handle& connection) {
    if (connection.type() != lt::connection_type::bittorrent) return nullptr;
    return std::make_shared<CheckedPeer>(connection, shared_from_this());
}

class MemberCheckPlugin : public lt::plugin {
  public:
    explicit MemberCheckPlugin(std::shared_ptr<const MemberKeys> keys) : keys_(std::move(keys)) {}

    void added(const lt::session_handle& session) override {
        check_ = std::make_shared<MemberCheck>(keys_, lt::session_handle(session).get_context());
    }

    std::shared_ptr<lt::torrent_plugin> new_torrent(const lt::torrent_handle&, lt::client_data_t) override {
        return check_;
    }

  private:
    std::shared_ptr<const MemberKeys> keys_;
    std::shared_ptr<MemberCheck> check_;
};

}  // namespace

void require_membership(lt::session_params& params, std::shared_ptr<const MemberKeys> keys) {
    params.extensions.insert(params.extensions.begin(), std::make_shared<MemberCheckPlugin>(std::move(keys)));
    // Both would tell everyone which info-hashes this host has.
    params.settings.set_bool(lt::settings_pack::enable_dht, false);
    params.settings.set_bool(lt::settings_pack::enable_lsd, false);
}

}  // namespace shoal::client
