#pragma once

#include <optional>
#include <string>

#include "client/content/resume_record.hpp"
#include "client/receive/destination.hpp"
#include "client/receive/staging/progress_marker.hpp"
#include "client/swarm/events.hpp"

namespace shoal::client {

/// What a download without a daemon keeps in its staging directory for other processes: the lock and progress
/// marker for those that run at the same time, and the manifest and resume record for the next one.
class SavedDownload {
  public:
    explicit SavedDownload(Destination& destination)
        : destination_(destination),
          marker_(destination.staging().progress_marker()),
          request_(destination.staging().folder() / "leave") {}

    /// Returns false if another process is downloading the same torrent into the same directory.
    bool try_lock();
    [[nodiscard]] bool is_locked() const { return locked_; }
    [[nodiscard]] bool had_to_wait() const { return had_to_wait_; }
    ProgressMarker& marker() { return marker_; }
    /// Returns true once, when the holder of the lock has delivered the content. It keeps the lock to seed.
    bool holder_has_delivered(const manifest::Manifest& manifest);
    /// Does nothing before holder_has_delivered() has returned true. Call it repeatedly while waiting.
    void ask_holder_to_leave() const;
    /// For the holder: returns whether another process has asked since the previous call.
    bool is_asked_to_leave();

    /// The manifest that an earlier run got for a magnet link. The caller checks it again.
    std::optional<std::string> load_manifest();
    /// @param stopped  nothing is written to the files any more, so the next run need not hash them
    void save(const manifest::Manifest& manifest, const ResumeDataReady& data, bool stopped);
    /// Returns the resume record, unless the files or the selection have changed since it was saved.
    std::optional<ResumeRecord> load(const manifest::Manifest& manifest);

  private:
    static constexpr int kPollsForNote = 5;

    [[nodiscard]] std::vector<std::optional<FileStamp>> stamps(const manifest::Manifest& manifest) const;

    Destination& destination_;
    ProgressMarker marker_;
    ProgressMarker request_;
    bool locked_ = false;
    bool had_to_wait_ = false;
    int polls_since_delivery_ = 0;
};

}  // namespace shoal::client
