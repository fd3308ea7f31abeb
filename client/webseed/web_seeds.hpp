#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "client/swarm/swarm.hpp"
#include "client/webseed/web_seed_look.hpp"
#include "common/posix/thread_pool.hpp"

namespace shoal::client {

/// Probes the web seeds of any number of downloads, one after the other. It outlives their WebSeeds.
struct WebSeedProber {
    webseed::Rules rules;
    ThreadPool thread{1};
};

/// The web seeds of one download: looks at them before they are asked and when they fail, and keeps why.
///
/// Those of a folder are only handed to the swarm once a look has told where its files are: libtorrent stops
/// in the middle of a folder whose files are redirected.
class WebSeeds {
  public:
    using TimePoint = std::chrono::steady_clock::time_point;
    using OnFailure = std::function<void(const std::string& url, const webseed::Finding& finding)>;
    WebSeeds(Swarm& swarm, TorrentId torrent, WebSeedProber& prober, const manifest::Manifest& manifest,
             const std::string& manifest_bytes, OnFailure on_failure, TimePoint now);
    ~WebSeeds() { stop_.request_stop(); }

    /// The swarm says that this one failed.
    void failed(const std::string& url, const std::string& why, TimePoint now);
    /// A piece that may have come from one of them is wrong.
    void piece_rejected(std::uint32_t piece);
    /// @param starving  nothing arrives: all are looked at again from time to time, and who is well is asked
    /// anew
    void tick(TimePoint now, bool starving);
    /// Calls take() for the probes that have ended.
    void poll();
    void take(const std::string& url, webseed::Finding finding);
    /// Why, by URL, of those that fail now.
    [[nodiscard]] std::map<std::string, std::string> failures() const;
    /// The same as one text; empty: none does.
    [[nodiscard]] std::string failures_text() const;

  private:
    struct Seed {
        std::string asked;  ///< what the swarm asks; empty: it does not yet
        std::string why{};  ///< empty: it has not failed
        std::string swarms_words{};
        bool wrong_bytes = false;  ///< it may answer well, and yet is of no use
        bool starving = false;     ///< it is looked at because nothing arrives
        TimePoint probed_at{};
    };
    struct Probe {
        std::string url;
        std::optional<std::uint32_t> piece;
        std::future<webseed::Finding> finding;
    };

    /// @param piece  is also compared with its hash
    void probe(const std::string& url, std::optional<std::uint32_t> piece = std::nullopt);
    /// libtorrent asks nobody again for a file that it was refused once, be it by a 503 or by a link that has
    /// expired. Only a web seed that is new to it is asked.
    void ask_anew(const Seed& seed);

    Swarm& swarm_;
    TorrentId torrent_;
    WebSeedProber& prober_;
    OnFailure on_failure_;
    std::shared_ptr<const std::string> manifest_;
    bool single_file_;
    std::deque<Probe> probes_;  ///< in the order in which they end
    std::stop_source stop_;
    std::map<std::string, Seed> seeds_;                   ///< by URL as the manifest has it
    std::set<std::pair<std::string, std::string>> told_;  ///< URL and reason
    std::set<std::uint32_t> compared_;                    ///< pieces
    std::set<std::string> redirects_;                     ///< URLs that failed, and are none of `seeds_`
};

/// The manifest as a swarm gets it that WebSeeds is for: without the web seeds that are held back.
std::string asked_at_once(const manifest::Manifest& manifest, const std::string& bytes);

}  // namespace shoal::client
