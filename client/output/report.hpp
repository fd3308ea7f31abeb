#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "client/receive/download/get_queue.hpp"
#include "client/receive/download/progress_sum.hpp"
#include "common/base/error.hpp"
#include "common/base/work_meter.hpp"
#include "common/posix/live_lines.hpp"

namespace shoal::client {

/// What `publish` has done.
struct Published {
    /// The files and links of the previous release that this one lacks.
    struct Removed {
        std::vector<std::string> paths;
        std::uint64_t bytes = 0;
    };
    enum class Outcome {
        kNew,
        kThere,    ///< it was the current release before, or waited for a head
        kSwitched  ///< it was staged, and is everybody's now
    };
    Outcome outcome = Outcome::kNew;
    std::string channel;
    std::int64_t release = 0;
    std::uint64_t bytes = 0;
    std::optional<std::int64_t> sequence;   ///< of its head; none: it waits for one
    std::optional<std::uint64_t> to_fetch;  ///< by a machine with the release before; none: not known
    bool snapshot = false;                  ///< the publisher's files may change from now on
    std::optional<Removed> removed{};       ///< none: the previous release is unknown
    bool waits = false;                     ///< the command goes on to report the outcome on the hosts
};

/// How a command tells what happens: JSON objects on standard output, or words on it with a progress line and
/// warnings on standard error. docs/client.md describes the objects; there is a function for each.
class Report final : public GetListener {
  public:
    /// @param torrents  how many the command has: of several the progress line tells the sums
    Report(bool json, bool quiet, std::size_t torrents = 1);

    void metadata(const ContentFacts& content) override;
    void checking(const ContentFacts& content, std::uint64_t bytes_done, std::uint64_t bytes_total) override;
    void resumed(const ContentFacts& content, std::uint32_t pieces_have) override;
    void progress(const ContentFacts& content, const DownloadProgress& progress) override;
    [[nodiscard]] bool sums_up() const override { return torrents_ > 1 && line_.enabled(); }
    void under_way(const ContentFacts& content, const TorrentStatus& status) override;
    void left(const ContentFacts& content) override { sum_.left(content.info_hash); }
    void done(const ContentFacts& content, const DownloadResult& result) override;
    void warning(const ContentFacts& content, const std::string& message) override;
    void waiting(const ContentFacts& content, const std::string& message) override;
    void web_seed_failed(const ContentFacts& content, const std::string& url,
                         const webseed::Finding& finding) override;
    void failed(const ContentFacts& content, const Error& error) override;

    /// In place of progress() for each of so many torrents that are served.
    void seeding_all(const ContentFacts& all, const DownloadProgress& sum, std::size_t torrents);
    /// Prints the address of a Listening event, and ignores others.
    void listening(const Event& happened);
    /// Beside the error that ends the program, or before it.
    void also_failed(const Error& error);
    /// For `share`: what others need to join.
    void shared(const ContentFacts& content, const std::filesystem::path& torrent, const std::string& magnet);
    /// One of many, which are shown together with shared_folder().
    void shared_one(const ContentFacts& content, const std::filesystem::path& torrent,
                    const std::string& magnet);
    /// @param torrents  where the others find all of them
    void shared_folder(const std::filesystem::path& torrents, std::size_t count);
    void published(const ContentFacts& content, const Published& result);
    /// The result of waiting for a channel's hosts.
    void hosts_reported(const ContentFacts& content, const std::string& name, const std::string& text,
                        const nlohmann::ordered_json& fields);
    /// A line for people, which --json and --quiet leave out.
    void tell(const std::string& text);
    /// The session ends well.
    void stopped(const ContentFacts& content, std::uint64_t uploaded);

  private:
    void draw_sum() { line_.draw(sum_.line(std::chrono::steady_clock::now())); }

    bool json_;
    bool quiet_;
    std::size_t torrents_;
    std::string network_;  ///< the one that was named last
    ProgressSum sum_;
    LiveLines line_;
    WorkMeter hashing_;
    std::chrono::steady_clock::time_point last_check_{};
};

/// What the steps of a command that works on one piece of content share.
struct Job {
    Report& report;
    const StopSignal& stop;
    ContentFacts facts{};          ///< as far as they are known yet
    std::uint64_t limit_down = 0;  ///< bytes a second, for a source on a server; 0: no limit

    /// A callback that reports a warning. Like the next one, it refers to this job.
    [[nodiscard]] auto warn() const {
        return [this](const std::string& text) { report.warning(facts, text); };
    }
    /// A callback that reports the progress of hashing, and ends it when a stop is requested.
    [[nodiscard]] auto on_hashed() const {
        return [this](const auto& hashed) {
            report.checking(facts, hashed.bytes_done, hashed.bytes_total);
            return !stop.requested();
        };
    }
};

}  // namespace shoal::client
