#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "client/content/content_facts.hpp"
#include "client/receive/download/linger_rule.hpp"
#include "client/swarm/card_use.hpp"
#include "client/swarm/slow_reason.hpp"
#include "client/swarm/torrent_status.hpp"
#include "client/webseed/web_seed_look.hpp"
#include "common/net/ip_address.hpp"

namespace shoal::client {

/// Phrases for errors, in which a command names its own options.
struct DownloadAdvice {
    std::string other_directory = "choose another directory";
    std::string replace = "move it away";
    std::string extra_files = "they are kept";
    std::string no_peers = "check that a seed is running";
};

struct DownloadOptions {
    DownloadAdvice advice;
    webseed::Rules web_seeds;            ///< where they may be asked
    std::filesystem::path target = ".";  ///< the folder that receives the content
    bool force = false;                  ///< replace other content of the same name
    bool keep_old = false;               ///< what `force` replaces stays beside it as NAME.old
    bool sync = true;                    ///< on stable storage before it gets its name or is reported
    std::filesystem::path reuse;         ///< an older version of the content; empty: none
    std::vector<std::string> files;      ///< globs, see select_files; empty: all
    SeedingGoals goals;
    std::optional<std::chrono::milliseconds> timeout;  ///< without progress; none: wait for ever
    std::vector<Endpoint> peers;                       ///< dialled at once
    std::vector<std::string> trackers;                 ///< beside the manifest's own
    /// The manifests are signed releases, so the stores that they name may get this user's requests.
    bool uses_stores = false;
    /// Content that an earlier run verified and put into place, and that looks as it did, is not read again.
    bool believe_verified = false;
};

struct DownloadProgress {
    TorrentStatus status;
    bool done = false;     ///< the content is at its place, this is the seeding after it
    double rate_down = 0;  ///< bytes a second of content
    double rate_up = 0;
    std::optional<std::chrono::milliseconds> time_left;
    std::chrono::milliseconds elapsed{0};
    std::string stalled;             ///< why nothing arrives; empty while something does
    std::optional<SlowReason> slow;  ///< what sets the pace, once it has found one
};

struct DownloadResult {
    std::filesystem::path path;  ///< where the content is
    std::uint64_t bytes = 0;
    std::chrono::milliseconds elapsed{0};
    std::uint64_t downloaded = 0;   ///< bytes of content received in this run
    bool already_complete = false;  ///< it was there before, and is right
    std::vector<CardUse> cards{};   ///< of all torrents of the session
};

/// Told what happens, in order, by the thread that drives the Download.
class DownloadListener {
  public:
    virtual ~DownloadListener() = default;
    virtual void on_metadata(const ContentFacts& /*content*/) {}
    /// Content on disk is compared with the manifest. Returning false abandons that (Error kInterrupted).
    virtual bool on_checking(std::uint64_t bytes_done, std::uint64_t bytes_total) = 0;
    /// Once, before the first on_progress, where an earlier run left something.
    virtual void on_resumed(std::uint32_t /*pieces_have*/) {}
    /// Once a second.
    virtual void on_progress(const DownloadProgress& progress) = 0;
    virtual void on_warning(const std::string& message) = 0;
    /// Once, if another process is downloading the same torrent into the same directory.
    virtual void on_waiting(const std::string& message) { on_warning(message); }
    /// That process has made progress.
    virtual void on_other_progress() {}
    /// A web seed that was asked for nothing yet, or was good until now. Told once for each reason.
    virtual void on_web_seed_failed(const std::string& /*url*/, const webseed::Finding& /*finding*/) {}
    virtual void on_done(const DownloadResult& result) = 0;
};

}  // namespace shoal::client
