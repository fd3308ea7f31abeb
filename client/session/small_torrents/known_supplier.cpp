#include "client/session/small_torrents/known_supplier.hpp"

#include <libtorrent/announce_entry.hpp>
#include <libtorrent/peer_info.hpp>
#include <libtorrent/torrent_flags.hpp>
#include <libtorrent/torrent_info.hpp>
#include <utility>

#include "client/session/internals/peer_list.hpp"

namespace shoal::client {
namespace lt = libtorrent;

namespace {

class PossibleSupplier : public lt::peer_plugin {
  public:
    PossibleSupplier(lt::peer_connection_handle connection, std::weak_ptr<KnownSupplier> torrent)
        : connection_(std::move(connection)), torrent_(std::move(torrent)) {}

    bool on_handshake(lt::span<const char>) override {
        end_guess();
        return true;
    }
    bool on_have_none() override {
        if (const auto torrent = torrent_.lock()) torrent->on_empty_peer();
        return false;
    }
    bool on_piece(const lt::peer_request&, lt::span<const char>) override {
        if (const auto torrent = torrent_.lock()) torrent->block_came_from(connection_.remote());
        return false;
    }
    void on_disconnect(const lt::error_code&) override {
        // It may get the torrent a moment later, and must not have to wait then as a dead peer does.
        if (end_guess()) internals::forget_attempt(connection_);
    }

  private:
    bool end_guess() {
        const auto torrent = torrent_.lock();
        return torrent != nullptr && torrent->end_guess(connection_.remote());
    }

    lt::peer_connection_handle connection_;
    std::weak_ptr<KnownSupplier> torrent_;
};

}  // namespace

std::shared_ptr<KnownSupplier> KnownSupplier::of(const lt::torrent_handle& torrent,
                                                 std::shared_ptr<SmallTorrents> others) {
    const auto info = torrent.torrent_file();
    if (info == nullptr || info->total_size() > kSmall || info->priv() || info->trackers().empty())
        return nullptr;
    return std::make_shared<KnownSupplier>(torrent, std::move(others));
}

KnownSupplier::KnownSupplier(lt::torrent_handle torrent, std::shared_ptr<SmallTorrents> others)
    : torrent_(std::move(torrent)), others_(std::move(others)) {
    const auto info = torrent_.torrent_file();
    private_ = info->priv();
    if (private_) key_ = "private ";
    if (!info->trackers().empty()) key_ += info->trackers().front().url;
}

KnownSupplier::~KnownSupplier() {
    if (downloading_ && !private_) --others_->downloading;
}

std::optional<lt::tcp::endpoint> KnownSupplier::last_supplier() const {
    const auto known = others_->last_suppliers.find(key_);
    return known == others_->last_suppliers.end() ? std::nullopt : std::optional(known->second.peer);
}

void KnownSupplier::on_state(lt::torrent_status::state_t state) {
    const bool downloading = state == lt::torrent_status::downloading;
    if (std::exchange(downloading_, downloading) == downloading || private_) return;
    if (downloading) {
        ++others_->downloading;
    } else {
        --others_->downloading;
    }
}

void KnownSupplier::on_files_checked() {
    if (!downloading_ || others_->downloading >= kMany) return;
    const Clock::time_point now = Clock::now();
    std::erase_if(others_->last_suppliers,
                  [now](const auto& one) { return now - one.second.at > kRemembered; });
    const auto known = last_supplier();
    if (!known || private_) return;
    const lt::torrent_status status = torrent_.status(lt::status_flags_t{});
    // Peers that the user named, or that it had before a restart, are better than a guess.
    if (status.list_peers == 0 && !(status.flags & lt::torrent_flags::paused)) dial_now(*known);
}

void KnownSupplier::dial_now(const lt::tcp::endpoint& peer) {
    torrent_.connect_peer(peer, lt::peer_info::resume_data, {});
    guess_ = peer;
    dial(torrent_);
}

void KnownSupplier::on_add_peer(const lt::tcp::endpoint& peer, lt::peer_source_flags_t,
                                lt::add_peer_flags_t) {
    end_guess(peer);
}

bool KnownSupplier::end_guess(const lt::tcp::endpoint& peer) {
    if (guess_ != peer) return false;
    guess_.reset();
    return true;
}

void KnownSupplier::on_piece_pass(lt::piece_index_t) {
    if (sender_) others_->last_suppliers[key_] = {*std::exchange(sender_, std::nullopt), Clock::now()};
}

std::shared_ptr<lt::peer_plugin> KnownSupplier::new_connection(const lt::peer_connection_handle& connection) {
    // Of a peer that dials us, the port is not where it listens.
    if (!downloading_ || connection.type() != lt::connection_type::bittorrent || !connection.is_outgoing())
        return nullptr;
    return std::make_shared<PossibleSupplier>(connection, weak_from_this());
}

}  // namespace shoal::client
