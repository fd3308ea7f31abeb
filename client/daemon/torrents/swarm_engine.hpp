#pragma once

#include <string>
#include <vector>

#include "client/daemon/api/engine.hpp"
#include "client/daemon/torrents/content_mover.hpp"
#include "client/daemon/torrents/content_rounds.hpp"
#include "client/daemon/torrents/content_verifier.hpp"
#include "client/daemon/torrents/torrent_registry.hpp"
#include "client/daemon/torrents/torrent_upkeep.hpp"

namespace shoal::daemon {

/// Implements Engine on a Swarm and a StateStore. It owns the parts that do the work and dispatches events
/// and requests to them. Each part depends only on parts that are declared before it. Everything runs on one
/// thread. An idle torrent costs nothing per tick, because the swarm reports only those that changed. A
/// failure of one torrent becomes that torrent's error: load, handle and tick do not throw it.
class SwarmEngine : public Engine {
  public:
    SwarmEngine(client::Swarm& swarm, StateStore& store, EngineOptions options, Clock clock,
                LocalTime local_time);

    /// Brings back what the state folder holds; goes on with what was started.
    void load();
    /// New values of what the configuration chooses.
    void reconfigure(EngineOptions options);
    void handle(const client::Event& event);
    /// Once a second.
    void tick();
    /// Lets those join the swarm whose turn has come, some at a time, and those whose older content is
    /// copied.
    /// @return whether more could at once
    bool join_next();
    /// Readable when join_next() has something to do that no event tells of.
    [[nodiscard]] int file_descriptor() { return starter_.jobs().file_descriptor(); }
    /// Saves all torrents that changed, in the background; `saved` tells when that is over.
    void save_all() { saver_.save_all(); }
    void continue_saving() { saver_.save_some(); }
    [[nodiscard]] bool saved() const { return saver_.idle(); }
    /// Waits until the disk has the state as it is now. Before anybody is told of a change, and before
    /// anything is deleted that the state before it needs.
    void flush_state() { staging_.flush_state(); }
    /// The last save, when nothing is added any more. Waits until the disk has the content that came lately,
    /// because the next run believes it.
    void end_session() { session_state_.save(registry_.sync_recent_content()); }
    /// Each is taken once in a run. One that is done comes again in the next run where the daemon ends before
    /// hook_ended().
    std::vector<TorrentNotice> take_notices() { return outcomes_.take_notices(); }
    /// The hook of a torrent that is done has run, or there is none any more.
    void hook_ended(TorrentNumber number);
    [[nodiscard]] bool close_requested() const { return close_requested_; }
    /// Why the state folder is behind, for as long as it is; empty: it is not.
    [[nodiscard]] const std::string& state_trouble() const { return health_.trouble(); }
    [[nodiscard]] std::uint64_t state_failures() const { return health_.failures(); }

    [[nodiscard]] std::vector<TorrentNumber> torrents() const override { return torrents_.numbers(); }
    [[nodiscard]] std::vector<TorrentNumber> active_since(std::int64_t time) const override {
        return torrents_.active_since(time);
    }
    [[nodiscard]] std::optional<TorrentNumber> find(std::string_view hash) const override {
        return torrents_.find_hash(hash);
    }
    [[nodiscard]] TorrentView view(TorrentNumber number) const override { return views_.view(number); }
    [[nodiscard]] TorrentDetail detail(TorrentNumber number) const override { return views_.detail(number); }
    [[nodiscard]] std::vector<FileView> files(TorrentNumber number) const override {
        return views_.files(number);
    }
    [[nodiscard]] std::vector<PeerView> peers(TorrentNumber number) const override {
        return views_.peers(number);
    }
    [[nodiscard]] std::vector<TrackerView> trackers(TorrentNumber number) const override {
        return views_.trackers(number);
    }
    [[nodiscard]] SlowView slow(TorrentNumber number) const override { return views_.slow(number); }
    [[nodiscard]] std::vector<bool> pieces(TorrentNumber number) const override {
        return views_.pieces(number);
    }
    [[nodiscard]] std::vector<int> availability(TorrentNumber number) const override {
        return views_.availability(number);
    }
    [[nodiscard]] std::string torrent_file(TorrentNumber number) const override {
        return store_.manifest_file(number);
    }
    [[nodiscard]] bool has_same_tree(TorrentNumber number, const std::string& path) const override;
    [[nodiscard]] std::vector<TorrentNumber> recently_removed() const override { return removals_.recent(); }
    [[nodiscard]] std::int64_t now() const override { return clock_(); }
    AddResult add(const AddRequest& request) override { return registry_.add(request); }
    std::map<TorrentNumber, std::string> add_together(const std::function<void()>& adds) override {
        return registry_.add_together(adds);
    }
    std::vector<std::string> start(TorrentNumber number) override {
        return starter_.start(torrents_.at(number));
    }
    void stop(TorrentNumber number) override;
    void verify(TorrentNumber number) override { verifier_.verify(torrents_.at(number)); }
    void reannounce(TorrentNumber number) override;
    void remove(TorrentNumber number, bool delete_content) override {
        registry_.remove(number, delete_content);
    }
    void change(TorrentNumber number, const TorrentChange& change) override;
    void relocate(TorrentNumber number, const std::string& folder, bool move) override {
        mover_.relocate(torrents_.at(number), folder, move);
    }
    void content_touched(TorrentNumber number) override { verifier_.content_touched(torrents_.at(number)); }
    bool flush_delivered() override;
    void rename(TorrentNumber number, const std::string& path, const std::string& name) override;
    [[nodiscard]] SessionView session() const override;
    [[nodiscard]] SessionStats stats() const override;
    void change_session(const SessionChange& change) override;
    void close() override { close_requested_ = true; }

  private:
    void on(const client::ActivityChanged& changed);
    void on(const client::Listening& listening);
    static void on(const client::ListenFailed& failed);
    static void on(const client::ItemReceived&) {}  // ChannelFollowers takes these
    static void on(Torrent& torrent, const client::MetadataRejected& rejected);
    void on(Torrent& torrent, const client::PieceLayersReceived& received);
    static void on(Torrent& torrent, const client::ContentChecked& checked);
    void on(Torrent& torrent, const client::Finished& finished);
    void on(Torrent& torrent, const client::TorrentFailed& failed);
    void on(Torrent& torrent, const client::TrackerAnswered& answered);
    void on(Torrent& torrent, const client::TrackerFailed& failed);
    void on(Torrent& torrent, const client::PieceRejected& rejected);
    void on(Torrent& torrent, const client::ContentMoved& moved);
    void on(Torrent& torrent, const client::MoveFailed& failed);
    void on(Torrent& torrent, const client::FilePlaceFailed& failed);
    void on(Torrent& torrent, const client::BecameDormant& dormant);
    void on(Torrent& torrent, const client::MetadataReceived& got) {
        starter_.metadata_received(torrent, got);
    }
    void on(Torrent& torrent, const client::Flushed&) { delivery_.flushed(torrent); }
    void on(Torrent& torrent, const client::FilePlaced& placed);
    void on(Torrent& torrent, const client::ResumeDataReady& resume) { saver_.write_soon(torrent, resume); }
    void on(Torrent& torrent, const client::ResumeDataFailed&) { saver_.no_answer(torrent); }
    void on(Torrent& torrent, const client::WebSeedFailed& failed) { web_seeds_.failed(torrent, failed); }
    void update(Torrent& torrent, const client::TorrentActivity& activity);

    client::Swarm& swarm_;
    StateStore& store_;
    Clock clock_;
    TorrentTable torrents_;
    JoinQueue queue_{torrents_};
    PromisedSpace space_;
    Traffic traffic_;
    StateHealth health_;
    Removals removals_{store_};
    SessionState session_state_{store_, health_, clock_};
    SessionSettings settings_;
    TorrentViews views_{torrents_, traffic_, store_, swarm_, clock_};
    TorrentOutcomes outcomes_{queue_, space_, swarm_, views_};
    StateSaver saver_{torrents_, store_, health_, swarm_, outcomes_.guard(), clock_};
    ContentPlaces places_{torrents_, store_, saver_, swarm_};
    StagingPool staging_{saver_, queue_};
    WebSeedRounds web_seeds_;
    TorrentUpkeep upkeep_;
    TorrentStarter starter_;
    TorrentRegistry registry_;
    ContentMover mover_;
    ContentDelivery delivery_;
    ContentVerifier verifier_;
    ContentRounds rounds_;
    std::int64_t ticks_ = 0;
    std::int64_t next_activity_ = 0;  ///< the first tick at which the swarm is asked for activity again
    std::optional<std::uint16_t> peer_port_;  ///< of the first address that the swarm listens on
    bool close_requested_ = false;
};

}  // namespace shoal::daemon
