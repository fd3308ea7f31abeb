#include "client/session/small_torrents/passive_close.hpp"

#include <libtorrent/error_code.hpp>
#include <optional>
#include <utility>

#include "client/session/wire/connection.hpp"

namespace shoal::client {
namespace lt = libtorrent;

namespace {

class DialledPeer : public lt::peer_plugin {
  public:
    explicit DialledPeer(lt::peer_connection_handle connection) : connection_(std::move(connection)) {}

    bool can_disconnect(const lt::error_code& why) override {
        const bool useless = why == lt::errors::torrent_finished ||
                             why == lt::errors::upload_upload_connection ||
                             why == lt::errors::uninteresting_upload_peer;
        if (useless && !useless_since_) useless_since_ = Clock::now();
        return !useless;
    }

    void tick() override {
        if (!useless_since_ || Clock::now() - *useless_since_ < PassiveClose::kPatience) return;
        // Files that were chosen meanwhile may have given it a use.
        if (connection_.is_interesting() || !connection_.upload_only())
            useless_since_.reset();
        else
            hang_up(connection_, lt::errors::upload_upload_connection);
    }

  private:
    using Clock = std::chrono::steady_clock;

    lt::peer_connection_handle connection_;
    std::optional<Clock::time_point> useless_since_;
};

}  // namespace

std::shared_ptr<lt::peer_plugin> PassiveClose::new_connection(const lt::peer_connection_handle& connection) {
    if (connection.type() != lt::connection_type::bittorrent || !connection.is_outgoing()) return nullptr;
    return std::make_shared<DialledPeer>(connection);
}

}  // namespace shoal::client
