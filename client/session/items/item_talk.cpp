#include "client/session/items/item_talk.hpp"

#include <libtorrent/bdecode.hpp>
#include <libtorrent/entry.hpp>
#include <libtorrent/info_hash.hpp>
#include <libtorrent/peer_info.hpp>
#include <set>
#include <utility>

#include "client/session/wire/connection.hpp"
#include "client/session/wire/endpoint.hpp"
#include "client/session/wire/wire.hpp"
#include "common/text/hex.hpp"

namespace shoal::client {
namespace lt = libtorrent;

namespace {

constexpr int kMostItem = 1200;               // bytes: 1,000 of "v", and what is around it
constexpr std::size_t kMostHeard = 64;        // until the owner looks
constexpr std::size_t kMostOfOnePeer = 1000;  // over the time of its connection

class ItemPeer : public lt::peer_plugin {
  public:
    ItemPeer(lt::peer_connection_handle connection, lt::torrent_handle torrent,
             std::shared_ptr<ItemBoard> board)
        : connection_(std::move(connection)), torrent_(std::move(torrent)), board_(std::move(board)) {}

    void add_handshake(lt::entry& handshake) override {
        handshake["m"][std::string(wire::kItemMessage)] = std::int64_t{wire::kItemId};
    }
    bool on_extension_handshake(const lt::bdecode_node& handshake) override {
        if (handshake.dict_find_dict("m")) message_ = message_id(handshake, wire::kItemMessage);
        port_ = static_cast<std::uint16_t>(handshake.dict_find_int_value("p", 0));
        return message_ != 0;
    }
    bool on_extended(int length, int message, lt::span<const char> body) override {
        if (message != wire::kItemId) return false;
        if (body.size() < length) return true;
        if (length > kMostItem || heard_ >= kMostOfOnePeer) return true;
        ++heard_;
        const lt::tcp::endpoint remote = connection_.remote();
        const int port = port_ != 0 || !connection_.is_outgoing() ? port_ : remote.port();
        std::string item(body.data(), static_cast<std::size_t>(body.size()));
        told_.insert(item);  // it knows that one
        board_->add({std::move(item), from_libtorrent(remote.address(), port)});
        return true;
    }
    /// Once a second.
    void tick() override {
        const std::uint64_t version = board_->version();
        if (message_ == 0 || std::exchange(seen_, version) == version) return;
        for (std::string& item : board_->of(torrent_.info_hashes())) {
            if (!told_.insert(item).second) continue;
            send(connection_, wire::item(message_, item));
        }
    }

  private:
    lt::peer_connection_handle connection_;
    lt::torrent_handle torrent_;
    std::shared_ptr<ItemBoard> board_;
    std::uint8_t message_ = 0;  ///< what the peer calls it; 0: it does not want to hear items
    std::uint16_t port_ = 0;    ///< that the peer listens on
    std::uint64_t seen_ = 0;
    std::size_t heard_ = 0;
    std::set<std::string> told_;
};

}  // namespace

void ItemBoard::tell(Items items) {
    const Lock lock(mutex_);
    items_ = std::move(items);
    ++version_;
}

void ItemBoard::add(Heard heard) {
    const Lock lock(mutex_);
    if (heard_.size() < kMostHeard) heard_.push_back(std::move(heard));
}

std::vector<ItemBoard::Heard> ItemBoard::take() {
    const Lock lock(mutex_);
    return std::exchange(heard_, {});
}

std::uint64_t ItemBoard::version() const {
    const Lock lock(mutex_);
    return version_;
}

std::vector<std::string> ItemBoard::of(const lt::info_hash_t& torrent) const {
    constexpr std::size_t kBytes = 20;  // of v2 the first ones, as the DHT and trackers take it (BEP 52)
    const char* const hash = torrent.has_v1() ? torrent.v1.data() : torrent.v2.data();
    const Lock lock(mutex_);
    const auto found = items_.find(hex({hash, kBytes}));
    return found == items_.end() ? std::vector<std::string>() : found->second;
}

ItemTalk::ItemTalk(const lt::torrent_handle& torrent, std::shared_ptr<ItemBoard> board)
    : torrent_(torrent), board_(std::move(board)) {}

std::shared_ptr<lt::peer_plugin> ItemTalk::new_connection(const lt::peer_connection_handle& connection) {
    if (connection.type() != lt::connection_type::bittorrent) return nullptr;
    return std::make_shared<ItemPeer>(connection, torrent_, board_);
}

}  // namespace shoal::client
