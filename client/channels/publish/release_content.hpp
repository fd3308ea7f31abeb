#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "client/channels/publish/channel_file.hpp"
#include "client/channels/publish/local_daemon.hpp"
#include "client/send/seed.hpp"
#include "common/posix/stop_signal.hpp"

namespace shoal::client {

/// What a publisher has given us to publish, and who serves it: the daemon of this machine, or we. It is a
/// snapshot where the file system can make one, else the publisher's own files.
/// What was not published goes with this object.
class ReleaseContent {
  public:
    using FindDaemon = std::function<std::optional<LocalDaemon>()>;

    ReleaseContent(std::filesystem::path source, Seed seed, Warn warn, FindDaemon find_daemon);
    ReleaseContent(const ReleaseContent&) = delete;
    ReleaseContent& operator=(const ReleaseContent&) = delete;
    ~ReleaseContent();

    [[nodiscard]] const Seed& seed() const { return seed_; }
    /// Throws Error (kMismatch) if it was written to after it was hashed.
    void require_unchanged();
    /// Returns when the daemon serves it; false where there is none that can. Throws Error: kInterrupted,
    /// kMismatch.
    bool hand_over(const std::string& channel, const SeedingOptions& seeding, const StopSignal& stop);
    /// May the publisher's own files change from now on?
    [[nodiscard]] bool source_is_free() const;
    /// Lets the daemon go on serving it after this object ends, and returns that daemon.
    LocalDaemon leave_with_daemon();

  private:
    std::filesystem::path source_;
    Warn warn_;
    FindDaemon find_daemon_;
    Seed seed_;
    std::optional<LocalDaemon> daemon_;  ///< where it serves the content
    std::filesystem::path served_in_;    ///< the folder that it does so from
};

}  // namespace shoal::client
