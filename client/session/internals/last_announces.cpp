#include "client/session/internals/last_announces.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <chrono>
#include <libtorrent/aux_/session_impl.hpp>
#include <memory>
#include <thread>
#include <vector>

#include "client/session/internals/native_types.hpp"
#include "client/session/wire/network_thread.hpp"

namespace shoal::client::internals {
namespace lt = libtorrent;

namespace {

/// Returns whether any tracker will get a `stopped` announce.
bool prepare_trackers(lt_private::torrent& torrent) {
    bool any = false;
    for (lt::aux::announce_entry& tracker : torrent.m_trackers) {
        for (lt::aux::announce_endpoint& endpoint : tracker.endpoints) {
            for (lt::aux::announce_infohash& announce : endpoint.info_hashes) {
                if (announce.fails > 0) announce.start_sent = false;
                if (!announce.start_sent) continue;
                announce.updating = false;
                any = true;
            }
        }
    }
    return any;
}

/// The queued requests come first, because closing any other starts one of them.
std::vector<std::shared_ptr<lt_private::tracker_connection>> requests_of(
    const lt_private::tracker_manager& trackers) {
    std::vector<std::shared_ptr<lt_private::tracker_connection>> requests(trackers.m_queued.begin(),
                                                                          trackers.m_queued.end());
    requests.insert(requests.end(), trackers.m_http_conns.begin(), trackers.m_http_conns.end());
    for (const auto& [transaction, request] : trackers.m_udp_conns) requests.push_back(request);
    return requests;
}

std::ptrdiff_t count_last_announces(const lt_private::tracker_manager& trackers) {
    return std::ranges::count_if(requests_of(trackers), [](const auto& request) {
        const lt::event_t event = request->tracker_req().event;
        return event == lt::event_t::completed || event == lt::event_t::stopped;
    });
}

}  // namespace

void prepare_stop_announce(lt::session_handle session, const lt::torrent_handle& torrent) {
    boost::asio::post(session.get_context(), [torrent] {
        if (const auto native = torrent.native_handle()) prepare_trackers(*native);
    });
}

void finish_announces(const lt::session_handle& session) {
    using Clock = std::chrono::steady_clock;
    const auto timeout = std::chrono::milliseconds(250) *
                         session.get_settings().get_int(lt::settings_pack::stop_tracker_timeout);
    const auto native = session.native_handle();
    const lt_private::tracker_manager& trackers = native->m_tracker_manager;
    std::ptrdiff_t fewest = on_network_thread(session, [&] {
        for (const auto& torrent : native->m_torrents)
            if (prepare_trackers(*torrent)) lt::torrent_handle(torrent).pause();
        return count_last_announces(trackers);
    });
    Clock::time_point deadline = Clock::now() + timeout;
    while (fewest > 0 && Clock::now() < deadline) {
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
        const std::ptrdiff_t left =
            on_network_thread(session, [&] { return count_last_announces(trackers); });
        if (left < fewest) deadline = Clock::now() + timeout;
        fewest = std::min(fewest, left);
    }
    // Unanswered requests would keep the network thread running until they time out.
    on_network_thread(session, [&] {
        for (const auto& request : requests_of(trackers)) request->close();
    });
}

}  // namespace shoal::client::internals
