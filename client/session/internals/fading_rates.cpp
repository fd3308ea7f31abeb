#include "client/session/internals/fading_rates.hpp"

#include <libtorrent/stat.hpp>
#include <libtorrent/torrent.hpp>
#include <libtorrent/torrent_status.hpp>

namespace shoal::client {
namespace lt = libtorrent;

namespace {

lt::stat& statistics_of(lt::torrent& torrent);

/// libtorrent has no call that changes a rate. An explicit instantiation may name a private member.
template <lt::stat lt::torrent::*Member>
struct StatisticsAccess {
    friend lt::stat& statistics_of(lt::torrent& torrent) { return torrent.*Member; }
};
template struct StatisticsAccess<&lt::torrent::m_stat>;

}  // namespace

void end_fading_rates(const lt::torrent_handle& torrent) {
    const auto native = torrent.native_handle();
    if (native == nullptr) return;
    lt::stat& statistics = statistics_of(*native);
    const auto down = statistics.total_payload_download();
    const auto up = statistics.total_payload_upload();
    const bool fading = statistics.low_pass_download_rate() > 0 || statistics.low_pass_upload_rate() > 0;
    const bool counted = statistics.last_payload_downloaded() == 0 && statistics.last_payload_uploaded() == 0;
    if (!fading || !counted || (down == 0 && up == 0)) return;
    // A library that was built with other options keeps something else there.
    const lt::torrent_status status = torrent.status(lt::status_flags_t{});
    if (status.total_payload_download != down || status.total_payload_upload != up) return;
    statistics.clear();
    statistics.add_stat(down, up);
    // A changed limit makes libtorrent report the torrent once more, with the rates of 0.
    torrent.set_max_connections(status.connections_limit == 1 ? 2 : 1);
    torrent.set_max_connections(status.connections_limit);
}

}  // namespace shoal::client
