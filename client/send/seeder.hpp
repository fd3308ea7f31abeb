#pragma once

#include <chrono>
#include <functional>
#include <limits>
#include <map>
#include <optional>

#include "client/send/seed.hpp"
#include "client/swarm/swarm.hpp"
#include "client/torrent/engine.hpp"
#include "common/posix/stop_signal.hpp"

namespace shoal::client {

struct SeedingOptions {
    SessionProfile profile;
    std::vector<std::string> peers{};                     ///< "HOST:PORT" each, to connect to at once
    std::optional<std::chrono::milliseconds> seed_for{};  ///< none: until stopped
    /// How often touched content is read again before it counts as changed.
    int max_rechecks = std::numeric_limits<int>::max();
};

/// Throws Error if the event says that an address of the profile cannot be listened on.
void require_listeners(const Event& event, const SessionProfile& profile);

/// Called by Seeder::step(), which passes on what these throw.
class SeedListener {
  public:
    virtual ~SeedListener() = default;
    virtual void on_event(const Event& event) = 0;
    /// A file was touched, but the content still matches and is served again.
    virtual void on_rechecked(const Seed& seed, const std::string& change) = 0;
    /// After these two, the seed is no longer served.
    virtual void on_changed(const Seed& seed, const std::string& change) = 0;
    virtual void on_failed(const Seed& seed, const Error& error) = 0;
};

/// Serves complete torrents from one session, and watches their files. For one thread.
class Seeder final : private TorrentOwner {
  public:
    Seeder(SeedingOptions options, SeedListener& listener)
        : options_(std::move(options)), listener_(listener) {}

    /// The session, which starts on first use. This and add() throw Error.
    Swarm& swarm();
    TorrentId add(Seed seed);
    /// Gives a draft its real manifest, without which touched files cannot be checked again.
    void resolve_draft(TorrentId torrent, std::string manifest);
    /// Does nothing if that torrent is not served.
    void remove(const std::string& info_hash);
    /// Replaces the signed items that the DHT and the peers of that torrent get; see Swarm::put_item.
    void set_items(const std::string& info_hash, std::vector<std::string> items);
    /// Waits for events or `wake_fd`, at most for `timeout`, and does what is due.
    void step(std::chrono::milliseconds timeout, int wake_fd);
    /// Repeats step() for so long, or until a stop is requested.
    void run_for(std::chrono::milliseconds time, const StopSignal& stop);

    [[nodiscard]] std::size_t size() const { return served_.size(); }
    [[nodiscard]] bool has_leechers(const std::string& info_hash) const;
    /// Reads a piece of a v1 torrent again. Returns false if it differs from its hash, as after a write
    /// through a mapping.
    [[nodiscard]] bool is_intact(TorrentId torrent, std::uint32_t piece) const;
    [[nodiscard]] bool rechecking() const { return engine_ && engine_->has_checks(); }
    [[nodiscard]] std::uint64_t bytes_rechecked() const;
    /// The sum of the served torrents. Its upload also counts those that were removed.
    [[nodiscard]] TorrentStatus status() const;

  private:
    struct Served : RecordedDestination<DestinationRecord>, Torrent {
        explicit Served(Seed given) : Torrent(destination), seed(std::move(given)) {}

        Seed seed;               ///< without its watch, which the Torrent has
        TorrentStatus status{};  ///< from activity events, which only many torrents need
        int rechecks = 0;
    };

    void on_event(Torrent& torrent, const Event& event) override;
    void content_changed(Torrent& torrent, const std::string& seen, bool is_damaged) override;
    void inspected(Torrent& torrent, Inspecting ended) override;

    void take_activity(const ActivityChanged& changed);
    Seed withdraw(TorrentId torrent);

    SeedingOptions options_;
    SeedListener& listener_;
    std::optional<Engine> engine_;
    std::map<TorrentId, std::unique_ptr<Served>> served_;
    std::chrono::steady_clock::time_point poll_at_;
    std::chrono::steady_clock::time_point put_items_at_;
    std::map<std::string, std::vector<std::string>> items_;
    std::uint64_t uploaded_ = 0;    ///< by removed torrents
    std::unique_ptr<Swarm> swarm_;  ///< ends before the snapshots are deleted
};

}  // namespace shoal::client
