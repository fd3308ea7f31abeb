#include "client/swarm/add_torrent.hpp"

#include <boost/asio/post.hpp>
#include <future>
#include <utility>

namespace shoal::client {
namespace lt = libtorrent;

lt::torrent_handle add_torrent(lt::session_handle session, lt::add_torrent_params params,
                               lt::error_code& error) {
    std::packaged_task<lt::torrent_handle()> add(
        [&] { return session.add_torrent(std::move(params), error); });
    std::future<lt::torrent_handle> added = add.get_future();
    // Inside a lambda: Asio would take the task for a request to make the future itself.
    boost::asio::post(session.get_context(), [add = std::move(add)]() mutable { add(); });
    return added.get();
}

}  // namespace shoal::client
