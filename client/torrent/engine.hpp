#pragma once

#include <boost/intrusive/list.hpp>
#include <chrono>
#include <functional>
#include <string>
#include <unordered_map>
#include <vector>

#include "client/torrent/torrent_owner.hpp"

namespace shoal::client {

/// Runs the torrents of one session, for every command: it takes their events, flushes and checks downloads,
/// repairs them, and watches what is served. It is for one thread, and outlives its torrents.
class Engine {
  public:
    using TimePoint = std::chrono::steady_clock::time_point;

    explicit Engine(Swarm& swarm, std::function<TimePoint()> clock = std::chrono::steady_clock::now)
        : swarm_(swarm), clock_(std::move(clock)) {}
    Engine(Engine&&) = delete;

    [[nodiscard]] Swarm& swarm() const { return swarm_; }
    [[nodiscard]] TimePoint now() const { return clock_(); }
    PromisedSpace& space() { return space_; }

    /// @param owner  outlives the torrent
    void add(Torrent& torrent, TorrentOwner& owner);
    /// Adds it to the swarm; see Transfer::join(). Transfer::leave() takes it out.
    void join(Torrent& torrent, TorrentSpec spec, const manifest::Manifest* manifest = nullptr);
    /// Null unless that torrent is still in the swarm.
    [[nodiscard]] Torrent* find(TorrentId id) const;

    /// Ignores the events that are not those of one of its torrents.
    void handle(const Event& event);
    /// Takes the results of background checks. BackgroundCheck::ended_event() signals one.
    void poll_checks();
    [[nodiscard]] bool has_checks() const { return !checking_.empty(); }

    // Downloading.
    /// Hashes the staged pieces that nothing vouches for, in the background. Call it after join().
    void check_pieces(Torrent& torrent, const std::string& bytes, const manifest::Manifest& manifest);
    /// Checks a complete and flushed download. Returns false if it is first hashed or repaired.
    bool is_intact(Torrent& torrent, const std::string& bytes, const manifest::Manifest& manifest);
    /// Checks an unfinished download. Returns whether it had to repair() it.
    bool repair_if_damaged(Torrent& torrent);
    /// Lets it join again without the pieces that another program has destroyed.
    static void repair(Torrent& torrent, const std::string& what = "a file");
    /// Makes it Stopping. Its owner then gets a ResumeDataReady.
    void stop(Torrent& torrent);

    // Serving.
    /// Compares the stamps of its next files, at most of so many. Returns how many that were.
    static std::size_t check_files(Torrent& torrent, std::size_t max_files);
    /// The same for the torrents whose turn it is.
    void poll_files(std::size_t max_files, std::size_t max_torrents);
    /// Reads its content in the background. If it has stayed in the swarm, it is paused.
    /// @param work  null: the content counts as changed without a read
    void inspect(Torrent& torrent, Inspecting inspection, BackgroundCheck::Work work);
    /// Takes the result of recheck_served() for a paused torrent, and resumes it if the content is the same.
    /// Otherwise it adds the difference to `ended.change`. Throws Error if the content cannot be read.
    bool serve_again(Torrent& torrent, Inspecting& ended);

  private:
    friend class Torrent;

    void forget(Torrent& torrent);
    void await_check(Torrent& torrent);
    void poll_check(Torrent& torrent);
    /// Each returns false if the event is for the owner.
    bool on(Torrent& torrent, const Flushed& flushed);
    bool on(Torrent& torrent, const TorrentFailed& failure);
    bool on(Torrent& torrent, const PieceRejected& rejected);
    bool on(Torrent& torrent, const WebSeedFailed& failure) const;
    static bool on(Torrent& torrent, const Finished& finished);
    static bool on(Torrent& /*torrent*/, const auto& /*other*/) { return false; }

    Swarm& swarm_;
    std::function<TimePoint()> clock_;
    PromisedSpace space_;
    boost::intrusive::list<Torrent> torrents_;  ///< in the order in which poll_files() takes them
    std::unordered_map<TorrentId, Torrent*> joined_;
    std::vector<Torrent*> checking_;
};

/// The error for content that serve_again() has refused.
Error changed_while_seeded(const std::filesystem::path& content, const std::string& change);

}  // namespace shoal::client
