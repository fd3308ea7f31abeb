#pragma once

#include <sys/types.h>

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <vector>

#include "client/content/file_jobs.hpp"

namespace shoal::client {

/// Puts content on stable storage without blocking its owner. If many requests wait, one syncfs(2) serves all
/// that are on the same file system. Called from one thread.
class FlushQueue {
  public:
    struct Request {
        std::filesystem::path written{};   ///< for flush_written(); may be empty
        std::filesystem::path existing{};  ///< for flush_existing(); may be empty
        int descriptor = -1;               ///< for flush_written(); it need not stay open
    };
    /// Becomes true when its request has succeeded.
    using Done = std::shared_ptr<const std::atomic<bool>>;

    /// A missing file is no failure, because the owner compares the files afterwards.
    /// @param id  the caller's, for take()
    Done add(std::int64_t id, Request request);
    /// The requests that have ended since the last call. Does not wait.
    std::vector<FileJobs::Ended> take() { return jobs_.take(); }
    /// Readable when take() has something.
    [[nodiscard]] int file_descriptor() const { return jobs_.file_descriptor(); }
    [[nodiscard]] std::uint64_t waiting() const { return added_ - started_; }

  private:
    /// Returns whether a syncfs has stored the request with this number, and calls it if that pays.
    bool flush_together(const std::filesystem::path& path, std::uint64_t number);

    std::atomic<std::uint64_t> added_ = 0;
    std::atomic<std::uint64_t> started_ = 0;
    std::map<dev_t, std::uint64_t> stored_until_;  ///< by file system; only the jobs use it
    FileJobs jobs_;                                ///< last, so that it ends before the members that it uses
};

}  // namespace shoal::client
