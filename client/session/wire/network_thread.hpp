#pragma once

#include <boost/asio/post.hpp>
#include <future>
#include <libtorrent/error_code.hpp>
#include <libtorrent/session_handle.hpp>
#include <type_traits>
#include <utility>

namespace shoal::client {

/// Runs `work` on libtorrent's network thread, and returns or throws what it does. Not for that thread.
///
/// From another thread each question to libtorrent wakes both threads. All such callers also wait for one
/// condition variable, which every question of a plugin signals. Here the caller is woken only once.
template <class Work>
std::invoke_result_t<Work> on_network_thread(libtorrent::session_handle session, Work work) {
    std::packaged_task<std::invoke_result_t<Work>()> task(std::move(work));
    auto result = task.get_future();
    // Inside a lambda: Asio would take the task for a request to make the future itself.
    boost::asio::post(session.get_context(), [task = std::move(task)]() mutable { task(); });
    return result.get();
}

/// Runs `work`, unless or until it meets a torrent that another thread has removed.
template <class Work>
void unless_removed(Work work) {
    try {
        work();
    } catch (const libtorrent::system_error& error) {
        if (error.code() != libtorrent::errors::invalid_torrent_handle) throw;
    }
}

}  // namespace shoal::client
