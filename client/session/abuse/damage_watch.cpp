#include "client/session/abuse/damage_watch.hpp"

#include <string>
#include <string_view>

#include <boost/asio/post.hpp>
#include <libtorrent/bdecode.hpp>
#include <libtorrent/entry.hpp>
#include <libtorrent/peer_info.hpp>
#include <libtorrent/peer_request.hpp>

#include "client/session/internals/dial_now.hpp"
#include "client/session/internals/peer_list.hpp"
#include "client/session/wire/connection.hpp"
#include "client/session/wire/endpoint.hpp"
#include "client/session/wire/piece_index.hpp"
#include "client/session/wire/wire.hpp"
#include "client/swarm/piece_checksums.hpp"
#include "common/net/big_endian.hpp"

namespace shoal::client {

namespace lt = libtorrent;

class DamageWatch::Peer : public lt::peer_plugin {
  public:
    Peer(lt::peer_connection_handle connection, std::shared_ptr<DamageWatch> watch)
        : connection_(std::move(connection)),
          watch_(std::move(watch)),
          checksums_(watch_->log_->checksums(watch_->torrent_.info_hashes())),
          endpoint_(connection_.remote().address(),
                    connection_.is_outgoing() ? connection_.remote().port() : std::uint16_t{0}) {}

    void add_handshake(lt::entry& handshake) override {
        handshake["m"][std::string(wire::kCheckMessage)] = std::int64_t{wire::kCheckId};
    }

    bool on_extension_handshake(const lt::bdecode_node& handshake) override {
        message_id_ = message_id(handshake, wire::kCheckMessage);
        if (endpoint_.port() == 0)
            endpoint_.port(static_cast<std::uint16_t>(handshake.dict_find_int_value("p")));
        if (const auto report = watch_->reports_.extract(endpoint_)) send_check(report.mapped(), {});
        return true;
    }

    bool on_extended(int length, int message, lt::span<const char> body) override {
        if (message != wire::kCheckId) return false;
        const std::string_view bytes(body.data(), static_cast<std::size_t>(body.size()));
        if (body.size() < length || bytes.size() < sizeof(std::uint32_t)) return true;
        const auto piece = read_big_endian<std::uint32_t>(bytes);
        if (bytes.size() == sizeof piece)
            watch_->log_->add_report({watch_->torrent_, piece});
        else if (checksums_.all)
            checksums_.all->expect(checksums_.index_of(piece), bytes.substr(sizeof piece));
        return true;
    }

    bool on_request(const lt::peer_request& block) override {
        if (!checksums_.all) return false;
        // A start that does not increase begins another attempt at the piece.
        const lt::peer_request last = std::exchange(last_request_, block);
        if (last.piece == block.piece && last.start < block.start) return false;
        const std::string checksum = checksums_.all->of(checksums_.index_of(from_libtorrent(block.piece)));
        if (!checksum.empty()) send_check(from_libtorrent(block.piece), checksum);
        return false;
    }

    bool on_piece(const lt::peer_request&, lt::span<const char>) override {
        watch_->received_ = true;
        return false;
    }

    void on_piece_pass(lt::piece_index_t) override {
        if (const auto known = watch_->senders_.find(endpoint_); known != watch_->senders_.end())
            known->second.sent_good_piece();
    }

    void on_piece_failed(lt::piece_index_t index) override {
        if (!watch_->current_) return;
        const std::uint32_t piece = from_libtorrent(index);
        lt::peer_info info;
        connection_.get_peer_info(info);
        const bool banned = watch_->senders_[endpoint_].sent_damage(piece, policy::TimePoint::clock::now());
        watch_->current_->senders.push_back(
            {from_libtorrent(info.ip.address(), info.ip.port()), info.client, banned});
        watch_->reports_[endpoint_] = piece;
        send_check(piece, {});
    }

    bool on_have(lt::piece_index_t) override { return is_banned(); }
    bool on_bitfield(const lt::bitfield&) override { return is_banned(); }
    bool on_have_all() override { return is_banned(); }
    bool on_allowed_fast(lt::piece_index_t) override { return is_banned(); }
    void tick() override {
        if (is_banned()) hang_up(connection_, lt::errors::peer_banned);
    }

  private:
    /// A connection stays banned, because libtorrent has not seen its pieces.
    bool is_banned() { return banned_ = banned_ || watch_->is_banned(endpoint_); }

    void send_check(std::uint32_t piece, std::string_view checksum) const {
        if (message_id_ != 0) send(connection_, wire::check(message_id_, piece, checksum));
    }

    lt::peer_connection_handle connection_;
    std::shared_ptr<DamageWatch> watch_;
    TorrentChecksums checksums_;
    lt::tcp::endpoint endpoint_;
    lt::peer_request last_request_{lt::piece_index_t(-1), 0, 0};
    std::uint8_t message_id_ = 0;
    bool banned_ = false;
};

std::shared_ptr<lt::peer_plugin> DamageWatch::new_connection(const lt::peer_connection_handle& connection) {
    if (connection.type() != lt::connection_type::bittorrent) return nullptr;
    return std::make_shared<Peer>(connection, shared_from_this());
}

bool DamageWatch::is_banned(const lt::tcp::endpoint& peer) const {
    const auto known = senders_.find(peer);
    return known != senders_.end() && known->second.is_banned();
}

void DamageWatch::on_piece_failed(lt::piece_index_t piece) {
    publish();
    current_ = DamagedPiece{torrent_, from_libtorrent(piece)};
    // libtorrent is about to name the senders, and to ban them.
    boost::asio::post(context_, [watch = shared_from_this()] {
        watch->publish();
        watch->reconnect_senders();
    });
}

void DamageWatch::reconnect_senders() {
    const auto stays_banned = [this](const lt::tcp::endpoint& peer) { return is_banned(peer); };
    for (const lt::tcp::endpoint& peer : internals::lift_bans(torrent_, stays_banned))
        DialNow::connect(torrent_, peer);
}

void DamageWatch::tick() {
    if (senders_.empty()) return;
    const policy::TimePoint now = policy::TimePoint::clock::now();
    if (std::exchange(received_, false)) last_block_ = now;
    for (auto& [peer, ban] : senders_)
        if (ban.expires(now, last_block_))
            boost::asio::post(context_, [watch = shared_from_this()] { watch->reconnect_senders(); });
}

void DamageWatch::publish() {
    if (current_) log_->add(std::move(*current_));
    current_.reset();
}

}  // namespace shoal::client
