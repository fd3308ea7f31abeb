#pragma once

#include "client/send/download_cache.hpp"
#include "manifest/create.hpp"

namespace shoal::client {

/// A listed source on a server, and the places in which the commands keep its copy. Each function throws
/// Error, and returns a copy that is laid out for a RangeFetcher.
class RemoteContent {
  public:
    struct Listener {
        std::function<void(const std::string&)> tell;
        std::function<void(const std::string&)> warn;
        sources::Stopped stopped;
    };

    /// Lists the source, and changes nothing.
    RemoteContent(std::shared_ptr<sources::ContentSource> source, const manifest::CreateOptions& selection,
                  Listener listener);

    /// Returns the web seed of a single file, or an empty string, and reports the warnings about it.
    [[nodiscard]] std::string web_seed() const;
    [[nodiscard]] std::string commit() const { return source_->commit(); }

    /// @param distrust  see LocalCopy::distrust()
    [[nodiscard]] std::shared_ptr<LocalCopy> for_push(const DownloadCache& cache, bool distrust) const;
    /// The cached copy if that is current, and otherwise a temporary one, which is not to be filled.
    [[nodiscard]] std::shared_ptr<LocalCopy> for_dry_run(const DownloadCache& cache) const;
    /// If the user has chosen the cache's directory, a daemon of another user can read this copy.
    [[nodiscard]] std::shared_ptr<LocalCopy> for_publish(const DownloadCache& cache) const;
    /// A hidden copy that can be moved to `place`.
    [[nodiscard]] std::shared_ptr<LocalCopy> beside(const std::filesystem::path& place) const;
    /// The two steps of beside(). The first one does not lay the copy out.
    [[nodiscard]] std::shared_ptr<LocalCopy> open_beside(const std::filesystem::path& place) const;
    /// @param cache  that holds the copy; may be null
    void prepare(LocalCopy& copy, const DownloadCache* cache) const;

  private:
    /// @param prefix  keeps the copies of different commands apart
    [[nodiscard]] std::filesystem::path cache_entry(const DownloadCache& cache,
                                                    const std::string& prefix) const;
    [[nodiscard]] std::shared_ptr<LocalCopy> open(const std::filesystem::path& directory) const;
    void describe(const LocalCopy& copy) const;

    std::shared_ptr<sources::ContentSource> source_;
    Listener listener_;
    manifest::Walk listing_;
};

}  // namespace shoal::client
