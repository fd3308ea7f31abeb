#pragma once

#include <chrono>
#include <filesystem>
#include <optional>
#include <utility>

#include "common/posix/file_stamp.hpp"

namespace shoal::client {

/// An empty file in a staging directory. The process that downloads touches it when it makes progress, so
/// that the processes that wait for it can apply their timeouts. Errors are ignored: without the file those
/// only see no progress.
class ProgressMarker {
  public:
    explicit ProgressMarker(std::filesystem::path file) : file_(std::move(file)) {}

    void touch() const;
    /// Touches the file at most once a second, and not in the first second of this object's life.
    void touch_if_due() const;
    /// Returns whether the file was touched since the previous call.
    bool was_touched();

  private:
    std::filesystem::path file_;
    std::optional<FileStamp> seen_;
    mutable std::chrono::steady_clock::time_point touched_ = std::chrono::steady_clock::now();
};

}  // namespace shoal::client
