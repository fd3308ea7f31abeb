#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "client/metainfo/torrent_source.hpp"
#include "client/receive/download/download_types.hpp"
#include "client/swarm/swarm.hpp"
#include "common/base/error.hpp"
#include "common/posix/stop_signal.hpp"

namespace shoal::client {

/// Receives what happens to the downloads of a queue.
class GetListener {
  public:
    virtual ~GetListener() = default;
    virtual void metadata(const ContentFacts& content) = 0;
    virtual void checking(const ContentFacts& content, std::uint64_t bytes_done,
                          std::uint64_t bytes_total) = 0;
    virtual void resumed(const ContentFacts& content, std::uint32_t pieces_have) = 0;
    virtual void progress(const ContentFacts& content, const DownloadProgress& progress) = 0;
    /// Whether the listener wants under_way(), to show the total of several torrents.
    [[nodiscard]] virtual bool sums_up() const = 0;
    /// The status of a torrent that has had no progress() yet.
    virtual void under_way(const ContentFacts& content, const TorrentStatus& status) = 0;
    /// The torrent has left its swarm.
    virtual void left(const ContentFacts& content) = 0;
    virtual void done(const ContentFacts& content, const DownloadResult& result) = 0;
    virtual void warning(const ContentFacts& content, const std::string& message) = 0;
    /// Another process is downloading the same torrent into the same directory.
    virtual void waiting(const ContentFacts& content, const std::string& message) {
        warning(content, message);
    }
    /// A web seed does not give what the torrent says that it has.
    virtual void web_seed_failed(const ContentFacts& content, const std::string& url,
                                 const webseed::Finding& finding) = 0;
    virtual void failed(const ContentFacts& content, const Error& error) = 0;
};

struct GetQueueOptions {
    std::vector<std::string> torrents;  ///< as `load` takes them
    std::function<TorrentSource(const std::string&)> load;
    std::optional<TorrentSource> first;          ///< the first of them, if it is loaded already
    DownloadOptions download;                    ///< for each of them
    std::size_t parallel = 64;                   ///< downloads at a time
    std::string on_done;                         ///< a shell command; empty: none
    std::function<void(const Event&)> on_event;  ///< gets every event of the swarm first; may be empty
};

/// Downloads the torrents in their order. Those that are complete seed beside the others, and a failure ends
/// only its own torrent.
/// @return the errors, in the order in which they occurred
std::vector<Error> run_get_queue(GetQueueOptions options, Swarm& swarm, GetListener& report,
                                 const StopSignal& stop);

}  // namespace shoal::client
