#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include "client/download/download_types.hpp"
#include "client/download/progress_sum.hpp"
#include "common/base/error.hpp"
#include "common/posix/progress_line.hpp"

namespace shoal::client {

/// How a command tells what happens: JSON objects on standard output, or words on it with a progress line and
/// warnings on standard error. docs/client.md describes the objects; there is a function for each.
class Report {
  public:
    /// @param torrents  how many the command has: of several the progress line tells the sums
    Report(bool json, bool quiet, std::size_t torrents = 1);

    void metadata(const ContentFacts& content);
    void checking(const ContentFacts& content, std::uint64_t bytes_done, std::uint64_t bytes_total);
    void resumed(const ContentFacts& content, std::uint32_t pieces_have);
    void progress(const ContentFacts& content, const DownloadProgress& progress);
    /// Whether a progress line of several torrents is drawn.
    [[nodiscard]] bool sums_up() const { return torrents_ > 1 && line_.enabled(); }
    /// For that line alone: one of them that has had no progress() yet.
    void under_way(const ContentFacts& content, const TorrentStatus& status);
    /// For that line alone: one of them has left its swarm.
    void left(const ContentFacts& content);
    /// In place of progress() for each of so many torrents that are served.
    void seeding_all(const ContentFacts& all, const DownloadProgress& sum, std::size_t torrents);
    void done(const ContentFacts& content, const DownloadResult& result);
    void listening(const std::string& address);
    void warning(const ContentFacts& content, const std::string& message);
    /// A web seed does not give what the torrent says that it has.
    void web_seed_failed(const ContentFacts& content, const std::string& url,
                         const webseed::Finding& finding);
    void failed(const ContentFacts& content, const Error& error);
    /// Beside the error that ends the program, or before it.
    void also_failed(const Error& error);
    /// For `share`: what others need to join.
    void shared(const ContentFacts& content, const std::filesystem::path& torrent, const std::string& magnet);
    /// One of many, which are shown together with shared_folder().
    void shared_one(const ContentFacts& content, const std::filesystem::path& torrent,
                    const std::string& magnet);
    /// @param torrents  where the others find all of them
    void shared_folder(const std::filesystem::path& torrents, std::size_t count);
    /// The session ends well.
    void stopped(const ContentFacts& content, std::uint64_t uploaded);

  private:
    void print_shared(const ContentFacts& content, const std::filesystem::path& torrent,
                      const std::string& magnet) const;
    void draw_sum();

    bool json_;
    bool quiet_;
    std::size_t torrents_;
    ProgressSum sum_;
    ProgressLine line_;
    std::chrono::steady_clock::time_point last_check_{};
};

}  // namespace shoal::client
