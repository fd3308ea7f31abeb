#pragma once

#include <filesystem>
#include <optional>

#include "client/channels/publish/publish.hpp"
#include "client/channels/publish/settled_files.hpp"
#include "client/send/source_mounts.hpp"

namespace shoal::client {

/// Walks a watched directory and selects the files of its next release. Its functions throw Error.
class DirectoryScanner {
  public:
    using Clock = SettledFiles::Clock;

    /// @param path  as the user named it; its symbolic links are resolved for each scan
    DirectoryScanner(std::filesystem::path path, const Publisher& publisher, const PublishOptions& options,
                     const SettleOptions& settle, SourceMounts::LastRelease last_release, Job& job,
                     Warn warn);

    /// Reports which directory is watched.
    void report_directory();
    /// See SettledFiles::select().
    std::optional<SettledSelection> scan(const SourceRecord& record, Clock::time_point now);
    /// Refuses a selection that lacks a published file only because its directory has become unreadable. The
    /// last snapshot supplies such files, but it may be gone.
    void require_unreadable_files(const SettledSelection& selection) const;

    /// Its content is the directory that was scanned last.
    [[nodiscard]] const manifest::CreateOptions& create_options() const { return create_; }
    [[nodiscard]] const SettledFiles& files() const { return files_; }

  private:
    /// See SettledFiles::observe().
    bool observe(Clock::time_point now);

    std::filesystem::path path_;
    SourceMounts::LastRelease last_release_;
    Job& job_;
    Warn warn_;
    manifest::CreateOptions create_;
    SourceMounts mounts_;
    SettledFiles files_;
    bool walk_is_partial_ = false;
};

}  // namespace shoal::client
