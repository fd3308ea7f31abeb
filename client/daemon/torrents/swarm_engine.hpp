#pragma once

#include <array>
#include <string>
#include <vector>

#include "client/daemon/api/engine.hpp"
#include "client/daemon/torrents/content_delivery.hpp"
#include "client/daemon/torrents/content_mover.hpp"
#include "client/daemon/torrents/content_verifier.hpp"
#include "client/daemon/torrents/torrent_registry.hpp"
#include "client/daemon/torrents/torrent_upkeep.hpp"
#include "common/base/steady_seconds.hpp"

namespace shoal::daemon {

/// Adds storage and the RPC's requests to a client::Engine, as the owner of its torrents. Each of its parts
/// depends only on parts that are declared before it. Everything runs on one thread. An idle torrent costs
/// nothing per tick, because the swarm reports only those that changed. A failure of one torrent becomes that
/// torrent's error: load, handle and tick do not throw it.
class SwarmEngine : public Engine, private client::TorrentOwner {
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
    /// When join_next() has to be called at the latest.
    [[nodiscard]] std::optional<std::chrono::steady_clock::time_point> deadline() const {
        return parts_.suppliers.deadline();
    }
    /// A part of that: continues the deliveries whose content has reached the disk.
    void take_flushes();
    /// Readable when join_next() has something to do that no event tells of.
    [[nodiscard]] std::array<int, 3> file_descriptors() {
        return {starter_.jobs().file_descriptor(), parts_.flushes.file_descriptor(),
                client::BackgroundCheck::ended_event().file_descriptor()};
    }
    /// Ends the writes before the last save, so that the next start need not hash the staged files. `flushed`
    /// tells when they have ended.
    void pause_downloads();
    [[nodiscard]] bool flushed() const;
    /// Saves all torrents that changed, in the background; `saved` tells when that is over.
    void save_all() {
        parts_.places.accept_own_links();
        parts_.saver.save_all();
    }
    void continue_saving() { parts_.saver.save_some(); }
    [[nodiscard]] bool saved() const { return parts_.saver.idle(); }
    /// Waits until the disk has the state as it is now. Before anybody is told of a change, and before
    /// anything is deleted that the state before it needs.
    void flush_state() { parts_.staging.flush_state(); }
    /// The last save, when nothing is added any more. Waits until the disk has the content that came lately,
    /// because the next run believes it.
    void end_session() { parts_.session_state.save(registry_.sync_recent_content()); }
    /// Each is taken once in a run. One that is done comes again in the next run where the daemon ends before
    /// hook_ended().
    std::vector<TorrentNotice> take_notices() { return parts_.outcomes.take_notices(); }
    /// The hook of a torrent that is done has run, or there is none any more.
    void hook_ended(TorrentNumber number);
    [[nodiscard]] bool close_requested() const { return close_requested_; }
    /// Why the state folder is behind, for as long as it is; empty: it is not.
    [[nodiscard]] const std::string& state_trouble() const { return parts_.health.trouble(); }
    [[nodiscard]] std::uint64_t limit_down() const { return parts_.settings.limit_down(); }
    [[nodiscard]] std::uint64_t state_failures() const { return parts_.health.failures(); }

    [[nodiscard]] std::vector<TorrentNumber> torrents() const override { return parts_.torrents.numbers(); }
    [[nodiscard]] std::vector<TorrentNumber> active_since(std::int64_t time) const override {
        return parts_.torrents.active_since(time);
    }
    [[nodiscard]] std::optional<TorrentNumber> find(std::string_view hash) const override {
        return parts_.torrents.find_hash(hash);
    }
    [[nodiscard]] TorrentView view(TorrentNumber number) const override { return parts_.views.view(number); }
    [[nodiscard]] TorrentDetail detail(TorrentNumber number) const override {
        return parts_.views.detail(number);
    }
    [[nodiscard]] std::vector<FileView> files(TorrentNumber number) const override {
        return parts_.views.files(number);
    }
    [[nodiscard]] std::vector<PeerView> peers(TorrentNumber number) const override {
        return parts_.views.peers(number);
    }
    [[nodiscard]] std::vector<TrackerView> trackers(TorrentNumber number) const override {
        return parts_.views.trackers(number);
    }
    [[nodiscard]] SlowView slow(TorrentNumber number) const override { return parts_.views.slow(number); }
    [[nodiscard]] std::vector<bool> pieces(TorrentNumber number) const override {
        return parts_.views.pieces(number);
    }
    [[nodiscard]] std::vector<int> availability(TorrentNumber number) const override {
        return parts_.views.availability(number);
    }
    [[nodiscard]] std::string torrent_file(TorrentNumber number) const override {
        return parts_.store.manifest_file(number);
    }
    [[nodiscard]] std::optional<TorrentNumber> find_in(std::string_view hash,
                                                       const std::string& folder) const override;
    [[nodiscard]] bool has_source_below(const std::string& folder) const override {
        return parts_.places.has_source_below(folder);
    }
    [[nodiscard]] std::vector<TorrentNumber> recently_removed() const override {
        return parts_.removals.recent();
    }
    [[nodiscard]] std::int64_t now() const override { return parts_.clock(); }
    [[nodiscard]] std::int64_t steady_now() const override { return steady_seconds(); }
    AddResult add(const AddRequest& request) override { return registry_.add(request); }
    std::map<TorrentNumber, std::string> add_together(const std::function<void()>& adds) override {
        return registry_.add_together(adds);
    }
    std::vector<std::string> start(TorrentNumber number) override;
    void stop(TorrentNumber number) override;
    void verify(TorrentNumber number) override { verifier_.verify(parts_.torrents.at(number)); }
    [[nodiscard]] AuditItem audit_item(TorrentNumber number) {
        return {parts_.torrents.at(number).record.name,
                [this, number] { return verifier_.prepare_check(number); }};
    }
    [[nodiscard]] std::uint64_t damaged_pieces() const { return verifier_.damaged_pieces(); }
    void reannounce(TorrentNumber number) override;
    void remove(TorrentNumber number, bool delete_content) override {
        registry_.remove(number, delete_content);
    }
    [[nodiscard]] DeletionView deletion(TorrentNumber removed) const override {
        return parts_.removals.deletion(removed);
    }
    void change(TorrentNumber number, const TorrentChange& change) override;
    void relocate(TorrentNumber number, const std::string& folder, bool move) override {
        mover_.relocate(parts_.torrents.at(number), folder, move);
    }
    void content_touched(TorrentNumber number) override {
        verifier_.content_touched(parts_.torrents.at(number));
    }
    void compare_stamps(TorrentNumber number) override { check_now(parts_.torrents.at(number)); }
    bool flush_delivered() override;
    void rename(TorrentNumber number, const std::string& path, const std::string& name) override;
    [[nodiscard]] SessionView session() const override;
    [[nodiscard]] SessionStats stats() const override;
    void change_session(const SessionChange& change) override;
    void close() override { close_requested_ = true; }

  private:
    static Torrent& own(client::Torrent& torrent) { return static_cast<Torrent&>(torrent); }
    static const Torrent& own(const client::Torrent& torrent) { return static_cast<const Torrent&>(torrent); }
    static void check_now(Torrent& torrent) { client::Engine::check_files(torrent, SIZE_MAX); }

    void guarded(client::Torrent& torrent, const std::function<void()>& step) override {
        parts_.outcomes.guarded(own(torrent), step);
    }
    void on_event(client::Torrent& torrent, const client::Event& event) override;
    [[nodiscard]] bool serves(const client::Torrent& torrent) const override {
        return own(torrent).owns_place() && own(torrent).complete();
    }
    [[nodiscard]] bool is_in_use(const client::Torrent& torrent) const override;
    void content_changed(client::Torrent& torrent, const std::string& seen, bool is_damaged) override {
        is_damaged ? verifier_.damage_found(own(torrent), seen)
                   : verifier_.content_changed(own(torrent), seen);
    }
    void inspected(client::Torrent& torrent, Inspecting ended) override;
    [[nodiscard]] std::shared_ptr<const manifest::Manifest> manifest_of(
        const client::Torrent& torrent) const override;
    void warn(client::Torrent& torrent, const std::string& message) override {
        log::warning(message, {own(torrent).log_id(), own(torrent).log_name()});
    }
    bool finished(client::Torrent& torrent) override;
    void deliver(client::Torrent& torrent) override { delivery_.flushed(own(torrent)); }
    void pieces_checked(client::Torrent& torrent) override { parts_.saver.touch(own(torrent)); }
    void rejoin(client::Torrent& torrent, const std::optional<std::vector<bool>>& have) override {
        starter_.rejoin(own(torrent), have.value_or(std::vector<bool>()));
    }

    /// Compares the stamps of some served files, first of those that are being sent.
    void poll_files();
    void on(const client::ActivityChanged& changed);
    void on(const client::Listening& listening);
    void on(const client::ContentDeleted& deleted) { parts_.removals.session_ended(deleted); }
    static void on(const client::ListenFailed& failed);
    static void on(const auto& /*other*/) {}
    static void on(Torrent& torrent, const client::MetadataRejected& rejected);
    void on(Torrent& torrent, const client::PieceLayersReceived& received);
    static void on(Torrent& /*torrent*/, const auto& /*other*/) {}
    void on(Torrent& torrent, const client::TorrentFailed& failed);
    void on(Torrent& torrent, const client::TrackerAnswered& answered);
    void on(Torrent& torrent, const client::TrackerFailed& failed);
    static void on(Torrent& torrent, const client::PieceRejected& rejected);
    /// Serves the releases again that a read error has stopped, because hosts may have no other source, and
    /// the content whose disk has been mounted.
    void resume_readable();
    void on(Torrent& torrent, const client::ContentMoved& moved);
    void on(Torrent& torrent, const client::MoveFailed& failed);
    void on(Torrent& torrent, const client::FilePlaceFailed& failed);
    void on(Torrent& torrent, const client::BecameDormant& dormant);
    void on(Torrent& torrent, const client::MetadataReceived& got) {
        starter_.take_metadata(torrent, client::Transfer::validate(got, torrent.record.name), got.manifest);
    }
    void on(Torrent& torrent, const client::FilePlaced& placed);
    void on(Torrent& torrent, const client::ResumeDataReady& resume) {
        parts_.saver.write_soon(torrent, resume);
    }
    void on(Torrent& torrent, const client::ResumeDataFailed&) { parts_.saver.no_answer(torrent); }
    void update(Torrent& torrent, const client::TorrentActivity& activity);

    EngineParts parts_;
    TorrentUpkeep upkeep_{parts_};
    TorrentStarter starter_{parts_};
    TorrentRegistry registry_{parts_, starter_};
    ContentMover mover_{parts_, starter_};
    ContentDelivery delivery_{parts_, starter_};
    ContentVerifier verifier_{parts_, starter_};
    std::int64_t ticks_ = 0;
    std::int64_t next_activity_ = 0;  ///< the first tick at which the swarm is asked for activity again
    std::optional<std::uint16_t> peer_port_;  ///< of the first address that the swarm listens on
    bool close_requested_ = false;
};

}  // namespace shoal::daemon
