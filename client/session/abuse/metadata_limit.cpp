#include "client/session/abuse/metadata_limit.hpp"

#include <atomic>
#include <libtorrent/bdecode.hpp>
#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <libtorrent/torrent_status.hpp>
#include <memory>
#include <string>
#include <utility>

#include "client/session/internals/handshake.hpp"
#include "client/session/wire/connection.hpp"
#include "common/base/log.hpp"
#include "common/text/hex.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace lt = libtorrent;

namespace {

struct MetadataBudget {
    std::int64_t max_bytes = 0;  ///< for one torrent
    /// Atomic, because the thread that holds the last reference to a torrent destroys its plugins.
    std::atomic<std::int64_t> reserved = 0;
};

/// The part of the budget that one torrent holds until it has its metadata.
class MetadataReservation : public lt::torrent_plugin,
                            public std::enable_shared_from_this<MetadataReservation> {
  public:
    MetadataReservation(std::string info_hash, std::shared_ptr<MetadataBudget> budget)
        : info_hash_(std::move(info_hash)), budget_(std::move(budget)) {}
    MetadataReservation(const MetadataReservation&) = delete;
    MetadataReservation& operator=(const MetadataReservation&) = delete;
    ~MetadataReservation() override { release(); }

    std::shared_ptr<lt::peer_plugin> new_connection(const lt::peer_connection_handle& connection) override;

    void on_state(lt::torrent_status::state_t state) override {
        waiting_ = state == lt::torrent_status::downloading_metadata;
        if (!waiting_) release();
    }

    [[nodiscard]] bool is_waiting() const { return waiting_; }

    /// Returns false, with one warning for each torrent, if libtorrent must not allocate `bytes`.
    bool reserve(std::int64_t bytes) {
        if (bytes > budget_->max_bytes)
            return refuse("a peer's metadata is larger than any manifest may be: ask for smaller torrents",
                          bytes);
        if (bytes <= kMaxSmallMetadataBytes || bytes <= reserved_) return true;
        if (budget_->reserved - reserved_ + bytes > kLargeMetadataBudget)
            return refuse("a magnet link waits until others have received their large metadata", bytes);
        budget_->reserved += bytes - std::exchange(reserved_, bytes);
        return true;
    }

  private:
    bool refuse(const char* message, std::int64_t bytes) {
        if (std::exchange(warned_, true)) return false;
        log::warning(message, {{"info_hash", info_hash_},
                               {"size", format_size(static_cast<std::uint64_t>(bytes))},
                               {"limit", format_size(static_cast<std::uint64_t>(budget_->max_bytes))}});
        return false;
    }

    void release() { budget_->reserved -= std::exchange(reserved_, 0); }

    std::string info_hash_;
    std::shared_ptr<MetadataBudget> budget_;
    std::int64_t reserved_ = 0;
    bool waiting_ = true;
    bool warned_ = false;
};

class MetadataSender : public lt::peer_plugin {
  public:
    MetadataSender(lt::peer_connection_handle connection, std::shared_ptr<MetadataReservation> reservation)
        : connection_(std::move(connection)), reservation_(std::move(reservation)) {}

    /// libtorrent keeps the claim with the peer's address, so connections after the metadata need this too.
    bool on_handshake(lt::span<const char>) override {
        internals::ignore_v2_claim(connection_);
        return reservation_->is_waiting();
    }

    bool on_extended(int length, int message, lt::span<const char> body) override {
        constexpr int kMetadataMessage = 2;  // libtorrent's number for "ut_metadata"
        if (message != kMetadataMessage || body.size() < length || !reservation_->is_waiting()) return false;
        lt::error_code error;
        const lt::bdecode_node header = lt::bdecode(body, error);
        if (header.type() != lt::bdecode_node::dict_t) return false;
        // libtorrent truncates the number to 32 bits, so a negative one could become any size.
        const std::int64_t bytes = header.dict_find_int_value("total_size");
        if (bytes >= 0 && reservation_->reserve(bytes)) return false;
        hang_up(connection_, lt::errors::metadata_too_large);
        return true;
    }

  private:
    lt::peer_connection_handle connection_;
    std::shared_ptr<MetadataReservation> reservation_;
};

std::shared_ptr<lt::peer_plugin> MetadataReservation::new_connection(
    const lt::peer_connection_handle& connection) {
    if (connection.type() != lt::connection_type::bittorrent) return nullptr;
    return std::make_shared<MetadataSender>(connection, shared_from_this());
}

class MetadataLimit : public lt::plugin {
  public:
    explicit MetadataLimit(std::int64_t max_bytes) { budget_->max_bytes = max_bytes; }

    std::shared_ptr<lt::torrent_plugin> new_torrent(const lt::torrent_handle& handle,
                                                    lt::client_data_t) override {
        if (handle.torrent_file()) return nullptr;
        return std::make_shared<MetadataReservation>(hex(handle.info_hashes().get_best().to_string()),
                                                     budget_);
    }

  private:
    std::shared_ptr<MetadataBudget> budget_ = std::make_shared<MetadataBudget>();
};

}  // namespace

void limit_metadata(lt::session_params& params) {
    const int max_bytes = params.settings.get_int(lt::settings_pack::max_metadata_size);
    params.extensions.insert(params.extensions.begin(), std::make_shared<MetadataLimit>(max_bytes));
}

}  // namespace shoal::client
