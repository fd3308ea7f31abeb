#include "client/session/paths/fast_paths.hpp"

#include <algorithm>
#include <boost/asio/error.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/ssl/error.hpp>
#include <functional>
#include <libtorrent/bdecode.hpp>
#include <libtorrent/entry.hpp>
#include <libtorrent/session_handle.hpp>
#include <libtorrent/torrent_status.hpp>
#include <map>
#include <utility>

#include "client/session/internals/connection_state.hpp"
#include "client/session/internals/dial_now.hpp"
#include "client/session/internals/handshake.hpp"
#include "client/session/internals/peer_list.hpp"
#include "client/session/paths/card_list.hpp"
#include "client/session/paths/path_liveness.hpp"
#include "client/session/paths/path_probe.hpp"
#include "client/session/paths/path_table.hpp"
#include "client/session/wire/connection.hpp"
#include "client/session/wire/endpoint.hpp"
#include "common/base/log.hpp"
#include "common/net/ip_networks.hpp"

namespace shoal::client {
namespace lt = libtorrent;
namespace {

constexpr const char* kCardsKey = "shoal_cards";
constexpr const char* kMovedKey = "shoal_moved";
constexpr const char* kReplacesKey = "shoal_replaces";
constexpr const char* kPathPlugin = "shoal_path";

class PathPeer;

/// The plugin of a session, and of all its torrents. Belongs to the network thread.
class FastPaths : public lt::plugin,
                  public lt::torrent_plugin,
                  public std::enable_shared_from_this<FastPaths> {
  public:
    FastPaths(const SessionProfile& profile, std::shared_ptr<const HostCards> cards)
        : peers_from_(profile.peers_from),
          closed_(static_cast<bool>(profile.membership)),
          cards_(std::move(cards)) {}

    void added(const lt::session_handle& session) override {
        session_ = session;
        context_ = &session_.get_context();
    }
    std::shared_ptr<lt::torrent_plugin> new_torrent(const lt::torrent_handle&, lt::client_data_t) override {
        return shared_from_this();
    }
    std::shared_ptr<lt::peer_plugin> new_connection(const lt::peer_connection_handle& connection) override;

    PathTable& table() { return table_; }
    lt::io_context& context() { return *context_; }
    /// The incoming connections that their peers may replace, by the peer id, which differs for each.
    std::map<std::string, lt::peer_connection_handle>& replaceable() { return replaceable_; }

    /// @param old_id  this host's peer id on the connection that has ended, or empty
    void dial_instead(const lt::torrent_handle& torrent, const Endpoint& peer, const std::string& old_id) {
        dialling_ = {peer, old_id};
        DialNow::connect(torrent, to_libtorrent(peer));
        dialling_ = {};
    }

    /// Returns what to list in a handshake; nothing if this host has only one card.
    [[nodiscard]] std::string cards_for(const IpAddress& remote) const {
        constexpr std::size_t kMaxBytes = 512;
        const auto own = cards_->current();
        const bool tells = has_several_interfaces(own->cards) && (closed_ || is_nearby(remote, own->cards));
        return tells ? encode_cards(own->cards, kMaxBytes) : std::string();
    }

    [[nodiscard]] std::vector<IpAddress> faster_than(const IpAddress& local, const IpAddress& remote,
                                                     const std::vector<PeerCard>& peer) const {
        const auto own = cards_->current();
        const Card* const used = card_with(own->cards, local);
        return faster_addresses(
            remote, used == nullptr ? 0 : used->mbit, peer, [&](const IpAddress& address) {
                if (!peers_from_.empty() && !any_contains(peers_from_, address)) return std::int64_t{0};
                // Each host may have the same address on a network that they do not share.
                const Card* const card =
                    card_with(own->cards, address) ? nullptr : card_towards(own->cards, address);
                return card != nullptr && card->selected ? card->mbit : 0;
            });
    }

    /// One probe serves all connections to the peer.
    void probe(const Endpoint& known, const Endpoint& fast, std::weak_ptr<PathPeer> peer);

    /// A finished host may not dial, and so could not replace a connection.
    [[nodiscard]] bool may_dial(const lt::torrent_handle& torrent) const {
        return !torrent.status({}).is_finished ||
               session_.get_settings().get_bool(lt::settings_pack::seeding_outgoing_connections);
    }

  private:
    const std::vector<IpNetwork> peers_from_;
    const bool closed_;
    const std::shared_ptr<const HostCards> cards_;
    lt::session_handle session_;
    lt::io_context* context_ = nullptr;
    PathTable table_;
    std::pair<Endpoint, std::string> dialling_;  ///< the arguments of dial_instead(), while it runs
    std::map<std::string, lt::peer_connection_handle> replaceable_;
    std::map<Endpoint, std::vector<std::weak_ptr<PathPeer>>> probing_;
};

class PathPeer : public lt::peer_plugin, public std::enable_shared_from_this<PathPeer> {
  public:
    PathPeer(const lt::peer_connection_handle& connection, std::shared_ptr<FastPaths> paths,
             std::string replaces)
        : connection_(connection),
          remote_(from_libtorrent(connection.remote().address(), connection.remote().port())),
          paths_(std::move(paths)),
          known_(connection.is_outgoing() ? paths_->table().replaced_by(remote_) : std::nullopt),
          replaces_(std::move(replaces)) {}

    [[nodiscard]] lt::string_view type() const override { return kPathPlugin; }
    [[nodiscard]] bool may_move_soon() const { return deciding_; }

    void add_handshake(lt::entry& handshake) override {
        std::string cards = paths_->cards_for(remote_.address);
        if (!cards.empty() && !connection_.is_outgoing()) listed_cards_ = true;
        if (!cards.empty()) handshake[kCardsKey] = std::move(cards);
        if (!replaces_.empty()) handshake[kReplacesKey] = replaces_;
        if (known_) handshake[kMovedKey] = 1;
    }

    bool on_extension_handshake(const lt::bdecode_node& handshake) override {
        if (std::exchange(greeted_, true)) return true;
        const auto listed = handshake.dict_find_string_value(kCardsKey);
        const std::vector<PeerCard> cards = decode_cards({listed.data(), listed.size()});
        watched_ = known_ || handshake.dict_find_int_value(kMovedKey) == 1;
        if (watched_) start_keepalive(connection_);
        close_replaced(std::string(handshake.dict_find_string_value(kReplacesKey)));
        if (listed_cards_) paths_->replaceable().emplace(connection_.pid().to_string(), connection_);
        if (known_) {
            confirm(cards);
        } else if (connection_.is_outgoing() && !cards.empty()) {
            const Endpoint local = from_libtorrent(connection_.local_endpoint().address(), 0);
            faster_ = paths_->faster_than(local.address, remote_.address, cards);
            try_faster_path();
        }
        return watched_ || listed_cards_ || !faster_.empty();
    }

    void tick() override {
        const bool unanswered =
            known_ && !greeted_ && !is_established() && Clock::now() - started_ > std::chrono::seconds(1);
        if (unanswered || (watched_ && loses_all_packets(connection_)))
            return hang_up(connection_, lt::errors::timed_out);
        if (!deciding_ && greeted_) try_faster_path();
    }

    void on_disconnect(const lt::error_code& why) override {
        if (listed_cards_) paths_->replaceable().erase(connection_.pid().to_string());
        if (!instead_ && known_ && is_path_failure(why)) abandon_path(why.message());
        if (!instead_) return;
        internals::forget_attempt(connection_);
        boost::asio::post(
            paths_->context(),
            std::bind_front(&FastPaths::dial_instead, paths_, connection_.associated_torrent(), *instead_,
                            greeted_ ? internals::own_peer_id(connection_) : replaces_));
    }

    /// Moves to a path that is known to work, or probes the best one that has not failed lately.
    void try_faster_path() {
        deciding_ = true;
        instead_ = paths_->table().faster_than(remote_);
        if (instead_) return close_soon();
        for (const IpAddress& address : faster_) {
            const Endpoint fast{address, remote_.port};
            if (paths_->table().may_try(fast, Clock::now()))
                return paths_->probe(remote_, fast, weak_from_this());
        }
        deciding_ = false;
    }

  private:
    using Clock = PathTable::Clock;

    /// libtorrent reports a TLS connection only after its handshake, for which a busy peer needs time.
    [[nodiscard]] bool is_established() const {
        const lt::tcp::socket* const socket = internals::tcp_socket(connection_);
        lt::error_code unconnected;
        if (socket != nullptr) socket->remote_endpoint(unconnected);
        return !unconnected;
    }

    /// The old connection may still deliver data, or be dead. Either way its requests would keep this one
    /// from asking for the same blocks, and libtorrent would not ask again when they are finally dropped.
    void close_replaced(const std::string& old_id) {
        if (const auto old = paths_->replaceable().extract(old_id))
            hang_up(old.mapped(), lt::errors::duplicate_peer_id);
    }

    void confirm(const std::vector<PeerCard>& cards) {
        if (std::ranges::count(cards, known_->address, &PeerCard::address) > 0)
            return paths_->table().confirm(remote_);
        abandon_path("another host answers there");
        close_soon();
    }

    [[nodiscard]] bool is_path_failure(const lt::error_code& why) const {
        namespace error = boost::asio::error;
        // A peer also closes a connection for a torrent that it does not have, which says nothing of a path
        // that has worked before.
        if (is_hang_up(why) || why.category() == error::get_ssl_category())
            return !greeted_ && !paths_->table().is_confirmed(remote_);
        return why == lt::errors::timed_out || why == error::timed_out || why == error::connection_refused ||
               why == error::host_unreachable || why == error::network_unreachable;
    }

    void abandon_path(const std::string& why) {
        log::debug("a faster path has failed", {{"peer", remote_.to_string()}, {"why", why}});
        paths_->table().fail(remote_, Clock::now());
        instead_ = known_;
    }

    /// libtorrent may be in the middle of opening the connection, or of reading from it.
    void close_soon() {
        boost::asio::post(paths_->context(), [self = shared_from_this()] {
            if (self->connection_.native_handle() == nullptr || self->connection_.is_disconnecting()) return;
            if (self->paths_->may_dial(self->connection_.associated_torrent()))
                return hang_up(self->connection_, lt::errors::duplicate_peer_id);
            self->instead_.reset();
        });
    }

    lt::peer_connection_handle connection_;
    const Endpoint remote_;
    const std::shared_ptr<FastPaths> paths_;
    const std::optional<Endpoint> known_;  ///< if this host dialled a faster endpoint in place of it
    const std::string replaces_;           ///< this host's peer id on the connection that this one replaces
    const Clock::time_point started_ = Clock::now();
    std::vector<IpAddress> faster_;
    std::optional<Endpoint> instead_;  ///< to dial when this connection ends
    bool listed_cards_ = false;        ///< to a peer that dialled, and so may move
    bool greeted_ = false;             ///< the extended handshake has arrived
    bool watched_ = false;             ///< it uses a faster path, and another one can replace it
    bool deciding_ = false;            ///< it waits for a probe, or is being replaced
};

std::shared_ptr<lt::peer_plugin> FastPaths::new_connection(const lt::peer_connection_handle& connection) {
    if (connection.type() != lt::connection_type::bittorrent) return nullptr;
    const bool replaces =
        from_libtorrent(connection.remote().address(), connection.remote().port()) == dialling_.first;
    auto peer = std::make_shared<PathPeer>(connection, shared_from_this(), replaces ? dialling_.second : "");
    if (connection.is_outgoing()) peer->try_faster_path();
    return peer;
}

void FastPaths::probe(const Endpoint& known, const Endpoint& fast, std::weak_ptr<PathPeer> peer) {
    probing_[fast].push_back(std::move(peer));
    if (probing_[fast].size() > 1) return;
    probe_path(context(), fast, [session = weak_from_this(), known, fast](bool works) {
        const auto self = session.lock();
        if (!self) return;
        log::debug(works ? "using a faster path" : "a faster path does not work",
                   {{"peer", known.to_string()}, {"address", fast.to_string()}});
        works ? self->table_.use(known, fast) : self->table_.fail(fast, PathTable::Clock::now());
        const auto waiting = self->probing_.extract(fast);
        for (const auto& one : waiting.mapped())
            if (const auto connection = one.lock()) connection->try_faster_path();
    });
}

}  // namespace

std::shared_ptr<lt::plugin> fast_paths(const SessionProfile& profile,
                                       std::shared_ptr<const HostCards> cards) {
    return std::make_shared<FastPaths>(profile, std::move(cards));
}

bool may_move_soon(const lt::peer_connection_handle& connection) {
    const auto* const peer = static_cast<const PathPeer*>(connection.find_plugin(kPathPlugin));
    return peer != nullptr && peer->may_move_soon();
}

}  // namespace shoal::client
