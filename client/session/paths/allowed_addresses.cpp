#include "client/session/paths/allowed_addresses.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <libtorrent/session_handle.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <utility>

#include "client/session/internals/dial_now.hpp"
#include "client/session/paths/card_list.hpp"
#include "client/session/wire/endpoint.hpp"
#include "common/net/ip_networks.hpp"

namespace shoal::client {
namespace lt = libtorrent;
namespace {

constexpr std::string_view kCardRequest = "shoal_cards";
constexpr std::size_t kUtpHeaderBytes = 20;
constexpr std::size_t kCardRequestBytes = 128;

/// One request, which ends with its answer or after a second. The answer may come from another address than
/// the one that was asked, so the socket is not connected.
class CardRequest : public std::enable_shared_from_this<CardRequest> {
  public:
    using Done = std::function<void(const std::vector<PeerCard>&)>;

    explicit CardRequest(lt::io_context& context) : socket_(context), timeout_(context) {}

    void send(const lt::tcp::endpoint& peer, Done done) {
        constexpr char kSyn = 0x41;
        const auto id = std::random_device()();  // a RESET repeats the connection id
        std::string request{kSyn, 0, static_cast<char>(id >> 8), static_cast<char>(id)};
        request.resize(kUtpHeaderBytes);
        request.append(kCardRequest).resize(kCardRequestBytes);
        const lt::udp::endpoint to(peer.address(), peer.port());
        boost::system::error_code failed;  // the receive then fails or times out
        socket_.open(to.protocol(), failed);
        socket_.send_to(boost::asio::buffer(request), to, 0, failed);
        timeout_.expires_after(std::chrono::seconds(1));
        timeout_.async_wait(
            [self = shared_from_this()](boost::system::error_code error) { self->socket_.close(error); });
        socket_.async_receive(
            boost::asio::buffer(answer_), [self = shared_from_this(), request, done = std::move(done)](
                                              const boost::system::error_code&, std::size_t size) {
                self->timeout_.cancel();
                const std::string_view answer(self->answer_.data(), size);
                const bool valid = size >= kUtpHeaderBytes && answer.substr(2, 2) == request.substr(2, 2);
                done(valid ? decode_cards(answer.substr(kUtpHeaderBytes)) : std::vector<PeerCard>());
            });
    }

  private:
    lt::udp::socket socket_;
    boost::asio::steady_timer timeout_;
    std::array<char, kCardRequestBytes> answer_{};
};

/// Belongs to the network thread.
class AllowedAddresses : public lt::plugin, public std::enable_shared_from_this<AllowedAddresses> {
  public:
    AllowedAddresses(std::vector<IpNetwork> allowed, std::shared_ptr<const HostCards> cards)
        : allowed_(std::move(allowed)), cards_(std::move(cards)) {}

    void added(const lt::session_handle& session) override { session_ = session; }
    std::shared_ptr<lt::torrent_plugin> new_torrent(const lt::torrent_handle& torrent,
                                                    lt::client_data_t) override {
        return std::make_shared<TorrentWatcher>(torrent, shared_from_this());
    }

  private:
    class TorrentWatcher : public lt::torrent_plugin {
      public:
        TorrentWatcher(lt::torrent_handle torrent, std::shared_ptr<AllowedAddresses> session)
            : torrent_(std::move(torrent)), session_(std::move(session)) {}

        void on_add_peer(const lt::tcp::endpoint& peer, lt::peer_source_flags_t,
                         lt::add_peer_flags_t flags) override {
            if (flags & filtered) session_->ask(peer, torrent_);
        }

      private:
        lt::torrent_handle torrent_;
        std::shared_ptr<AllowedAddresses> session_;
    };

    void ask(const lt::tcp::endpoint& peer, const lt::torrent_handle& torrent) {
        constexpr std::size_t kMaxRequests = 200;
        const auto own = cards_->current();
        const IpAddress address = from_libtorrent(peer.address(), 0).address;
        // Only where --peers-from chooses between this machine's cards. Otherwise it chooses between hosts.
        if (std::ranges::none_of(own->cards, &Card::selected) || !is_nearby(address, own->cards)) return;
        const Card* const card = card_towards(own->cards, address);
        if (card == nullptr || card->selected ||
            (!waiting_.contains(peer) && waiting_.size() >= kMaxRequests))
            return;
        const auto [entry, is_new] = waiting_.try_emplace(peer);
        entry->second.insert(torrent);
        if (!is_new) return;
        std::make_shared<CardRequest>(session_.get_context())
            ->send(peer, [session = weak_from_this(), peer](const std::vector<PeerCard>& cards) {
                if (const auto self = session.lock()) self->dial(peer, cards);
            });
    }

    void dial(const lt::tcp::endpoint& peer, const std::vector<PeerCard>& cards) {
        const auto waiting = waiting_.extract(peer);
        const auto fastest = std::ranges::find_if(
            cards, [&](const PeerCard& card) { return any_contains(allowed_, card.address); });
        if (fastest == cards.end()) return;
        for (const lt::torrent_handle& torrent : waiting.mapped())
            DialNow::connect(torrent, to_libtorrent(Endpoint{fastest->address, peer.port()}));
    }

    const std::vector<IpNetwork> allowed_;
    const std::shared_ptr<const HostCards> cards_;
    lt::session_handle session_;
    std::map<lt::tcp::endpoint, std::set<lt::torrent_handle>> waiting_;
};

}  // namespace

std::shared_ptr<lt::plugin> allowed_addresses(const SessionProfile& profile,
                                              std::shared_ptr<const HostCards> cards) {
    return std::make_shared<AllowedAddresses>(profile.peers_from, std::move(cards));
}

std::string answer_card_request(std::string_view request, const IpAddress& from,
                                const std::vector<Card>& own) {
    if (!request.starts_with(kCardRequest) || !is_nearby(from, own)) return {};
    return encode_cards(own, request.size());
}

}  // namespace shoal::client
