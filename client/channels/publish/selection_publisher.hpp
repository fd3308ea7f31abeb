#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "client/channels/publish/channel_upkeep.hpp"
#include "client/channels/publish/directory_scanner.hpp"
#include "client/channels/publish/interval_timer.hpp"
#include "client/channels/publish/served_releases.hpp"

namespace shoal::client {

/// Makes releases of what a DirectoryScanner selects, and serves them. The constructor's references must
/// outlive it.
class SelectionPublisher : private SeedListener {
  public:
    /// @param path  of the watched directory, as the user named it
    SelectionPublisher(const std::filesystem::path& path, const DirectoryScanner& scanner,
                       ChannelUpkeep& upkeep, const PublishOptions& options, Job& job,
                       WatchWarnings& warnings);

    /// Throws Error. Unless it is a retry, it returns false instead if a file has changed after the scan,
    /// which is normal in a busy directory.
    bool try_to_publish(const SettledSelection& selection, bool is_retry);
    /// Deletes old snapshots and saves the hash cache, if that is due.
    /// @param blocked  see keeps_snapshot()
    void maintain(bool blocked);
    /// Ends the seeding, deletes the snapshots and saves the hash cache. Returns the uploaded bytes. No other
    /// call may follow.
    std::uint64_t stop();

    [[nodiscard]] const SourceRecord& record() const { return record_; }
    Seeder& seeder() { return *seeder_; }

  private:
    void on_event(const Event& event) override;
    // A write to the source also changes a snapshot of hard links, and the next release carries it.
    void on_changed(const Seed&, const std::string&) override {}
    void on_rechecked(const Seed&, const std::string&) override {}
    void on_failed(const Seed&, const Error& error) override;

    void publish_selection(const SettledSelection& selection);
    void save_record();

    const DirectoryScanner& scanner_;
    ChannelUpkeep& upkeep_;
    const PublishOptions& options_;
    Job& job_;
    WatchWarnings& warnings_;
    SourceRecord record_;
    bool record_changed_ = false;
    IntervalTimer record_timer_;
    std::set<std::string> copied_;  ///< in the record's snapshot; see files_to_copy()
    std::optional<Seeder> seeder_;
    std::optional<ServedReleases> releases_;
    IntervalTimer snapshot_timer_;
};

}  // namespace shoal::client
