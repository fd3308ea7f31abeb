#pragma once

#include <filesystem>
#include <memory>
#include <vector>

#include "tracker/store/store.hpp"

namespace SQLite {
class Statement;
}

namespace shoal::tracker {

class StoreFile;

/// The swarms and the channels in one SQLite file. Used from one thread at a time.
class SqliteStore final : public Store {
  public:
    /// Opens or creates the file and brings its layout up to date. Throws Error (kFileSystem) where it cannot
    /// be opened, is no database, is damaged or another program's, comes from a newer version, or is in use
    /// by another tracker. Such a file stays as it is.
    /// @param claim  is asked now, and with each write
    explicit SqliteStore(const std::filesystem::path& file, FleetClaim claim = std::identity());
    SqliteStore(const SqliteStore&) = delete;
    SqliteStore& operator=(const SqliteStore&) = delete;
    ~SqliteStore() override;

    /// Peers only where the tracker was alive less than `max_age` before `now`; else they are deleted.
    /// Throws Error (kFileSystem) where the file cannot be read.
    void load(UnixSeconds now, UnixSeconds max_age, const std::function<void(const SwarmRecord&)>& swarm,
              const std::function<void(const PeerRecord&)>& peer) override;
    /// The channels, and then their releases in the order in which they were published; as load().
    void load_channels(const std::function<void(const ChannelRecord&)>& channel,
                       const std::function<void(const ReleaseRecord&)>& release);
    /// As load().
    void load_reports(const std::function<void(const ReportRecord&)>& report);
    /// The last `most` of each channel, in their order; those before them are deleted. As load().
    void load_events(std::size_t most, const std::function<void(const EventRecord&)>& event);
    /// False while the file that was opened, or what SQLite keeps beside it, is no longer where it was:
    /// others have deleted or replaced it.
    [[nodiscard]] bool in_place() const override;
    /// One transaction. Where the file was deleted, a new one with all that it held is made first, and locked
    /// like the old one. A file that others have put in its place is not touched: that is a StoreFailure,
    /// until it is gone.
    void apply(const Changes& changes, UnixSeconds now) override;
    /// What was applied then also outlives a power failure.
    void sync() override;

  private:
    /// Executes `sql` once for each record, with the parameters that `values(run, record)` passes to `run`.
    template <class Record, class Values>
    void execute_each(const char* sql, const std::vector<Record>& records, const Values& values);
    /// Runs `work`, and reports SQLite's failures as an Error with advice.
    void at_start(const std::function<void()>& work);
    void for_each_row(const char* sql, const std::function<void(SQLite::Statement&)>& visit);
    /// Returns the mark that it has written.
    std::string write_fleet_mark();
    void write_swarms(const Changes& changes);
    void write_peers(const Changes& changes);
    void write_channels(const Changes& changes);

    std::unique_ptr<StoreFile> file_;
    FleetClaim claim_;
    std::string fleet_mark_;  ///< as it is stored
};

}  // namespace shoal::tracker
