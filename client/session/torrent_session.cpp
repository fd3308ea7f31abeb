#include "client/swarm/swarm.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <exception>
#include <future>
#include <iterator>
#include <libtorrent/add_torrent_params.hpp>
#include <libtorrent/alert.hpp>
#include <libtorrent/alert_types.hpp>
#include <libtorrent/session.hpp>
#include <libtorrent/settings_pack.hpp>
#include <libtorrent/torrent_flags.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <libtorrent/torrent_info.hpp>
#include <libtorrent/torrent_status.hpp>
#include <map>
#include <set>
#include <utility>

#include "client/session/alert_translation.hpp"
#include "client/session/complete_activity.hpp"
#include "client/session/dormant/idle_torrents.hpp"
#include "client/session/exact_sources.hpp"
#include "client/session/internals/dial_now.hpp"
#include "client/session/internals/last_announces.hpp"
#include "client/session/items/dht_items.hpp"
#include "client/session/layer_waits.hpp"
#include "client/session/membership/tracker_urls.hpp"
#include "client/session/peer_finder.hpp"
#include "client/session/plugin_events.hpp"
#include "client/session/progress_reporter.hpp"
#include "client/session/session_settings.hpp"
#include "client/session/session_torrents.hpp"
#include "client/session/sessions.hpp"
#include "client/session/torrent/piece_layers.hpp"
#include "client/session/torrent/torrent_control.hpp"
#include "client/session/torrent/torrent_params.hpp"
#include "client/session/trust.hpp"
#include "client/session/wire/endpoint.hpp"
#include "client/session/wire/network_thread.hpp"
#include "client/session/wire/piece_index.hpp"
#include "client/swarm/network_profile.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/low_priority.hpp"
#include "common/posix/open_files.hpp"
#include "common/posix/wake_event.hpp"

namespace shoal::client {
namespace {

/// A Swarm on a session of libtorrent.
class TorrentSession final : public Swarm {
  public:
    explicit TorrentSession(const SessionProfile& profile)
        : profile_(profile),
          network_(network_profile(profile.network)),
          sessions_(profile, refused_),
          torrents_(session_, network_, profile.idle_patience(), refused_, sessions_.zone_tag(),
                    sessions_.members()) {
        session_.set_alert_notify([this] { wake_up_.signal(); });
    }
    ~TorrentSession() override {
        session_.set_alert_notify([] {});
        internals::finish_announces(session_);
    }

    /// Waits until the ports are open, and returns whether another program had one of them.
    bool found_port_taken() {
        on_network_thread(session_, [] {});
        queue_pending_alerts();
        return std::ranges::any_of(told_, [](const Event& event) {
            const auto* const failed = std::get_if<ListenFailed>(&event);
            return failed != nullptr && failed->error_number == EADDRINUSE;
        });
    }

    TorrentId add(const TorrentSpec& spec) override {
        lt::add_torrent_params params = make_torrent_params(spec, profile_);
        tracker_urls_.add_keys(params);
        finder_.add(params);
        if (spec.draft.checksums)
            sessions_.news().damage->use_checksums(params.ti->info_hashes(), spec.draft.checksums);
        if (spec.manifest.empty()) keep_idle_connections(true);
        if (spec.dormant && profile_.idle_patience().count() > 0 && IdleTorrents::may_stay_out(params)) {
            const TorrentId id = torrents_.add_dormant(params, spec.read_manifest);
            told_.emplace_back(BecameDormant{id});
            record_limits(id, {spec.limit_down, spec.limit_up, spec.priority});
            return id;
        }
        const std::shared_ptr<lt::torrent_info> info = params.ti;
        if (info) require_certificate(*info, profile_);
        // Before libtorrent has it: it takes the layers out.
        const bool lacks_layers = info && lacks_piece_layers(*info);
        lt::error_code error;
        const lt::torrent_handle handle = on_network_thread(session_, [&] {
            sessions_.main_disk().expect_draft(spec.draft);
            lt::torrent_handle added = session_.add_torrent(std::move(params), error);
            sessions_.main_disk().expect_draft({});  // after an error, another torrent would get them
            return added;
        });
        if (error == lt::errors::duplicate_torrent)
            throw Error(ExitCode::kFailed, spec.label, "this torrent has already been added");
        if (error) throw refused(spec, error);
        if (info) show_certificate(handle, *info, profile_);
        for (const Endpoint& peer : spec.peers) handle.connect_peer(to_libtorrent(peer));
        const TorrentId id = torrents_.add(handle, spec.read_manifest);
        record_limits(id, {spec.limit_down, spec.limit_up, spec.priority});
        if (!spec.peers.empty() && info) with_named_peers_.insert(id);
        if (!spec.peers.empty() && !info) dial_now(handle);
        dial_for_all();
        if (spec.manifest.empty()) unapproved_.insert(id);
        if (spec.manifest.empty()) exact_sources_.add(id, spec.magnet);
        if (!spec.paused) exact_sources_.start(id);
        if (lacks_layers) layer_waits_.add(id, Clock::now());
        return id;
    }

    void approve(TorrentId id) override {
        at(id).unset_flags(lt::torrent_flags::upload_mode);
        // Not before: libtorrent would hang up on the seeds, and dial them again half a second later.
        forget_unapproved(id);
    }

    void record_writes(TorrentId id, std::shared_ptr<WrittenFiles> written) override {
        const lt::torrent_handle& handle = at(id);
        on_network_thread(session_, [&] { sessions_.main_disk().record_writes(handle, std::move(written)); });
    }

    void retry(TorrentId id) override {
        if (torrents_.pause_dormant(id, false)) return;
        // A full disk turns it on, and nothing but this turns it off again.
        if (unapproved_.count(id) == 0) at(id).unset_flags(lt::torrent_flags::upload_mode);
        resume(id);
        exact_sources_.start(id);
    }

    void remove(TorrentId id, bool delete_content) override {
        limits_.erase(id);
        with_named_peers_.erase(id);
        if (!delete_content && torrents_.remove_dormant(id)) return;
        const lt::torrent_handle handle = at(id);
        forget_unapproved(id);
        layer_waits_.remove(id);
        exact_sources_.remove(id);
        torrents_.forget(id);
        if (delete_content) deleting_.emplace(handle.info_hashes(), id);
        internals::prepare_stop_announce(session_, handle);
        session_.remove_torrent(handle,
                                delete_content ? lt::session_handle::delete_files : lt::remove_flags_t{});
    }

    std::vector<Event> wait(std::chrono::milliseconds timeout, int wake_fd) override {
        if (sessions_.update_membership()) torrents_.update_tracker_keys(tracker_urls_);
        std::vector<lt::alert*> alerts;
        session_.pop_alerts(&alerts);
        if (alerts.empty() && told_.empty()) {
            const Clock::time_point now = Clock::now();
            wake_up_.wait_for(
                std::min({timeout, layer_waits_.left(now), torrents_.left(now), finder_.left(now)}), wake_fd);
            wake_up_.take();
            session_.pop_alerts(&alerts);
        }
        queue_events(alerts);
        std::vector<Event> events = std::exchange(told_, {});
        for (Event& event : torrents_.step()) events.push_back(std::move(event));
        poll_layers(events);
        exact_sources_.apply([this](TorrentId id) { return at(id); }, tracker_urls_);
        sessions_.update_ip_filter();
        finder_.step(events);
        reporter_.step();
        restore_priorities();
        for (Event& event : events) tracker_urls_.remove_key(event);
        if (StripeSessions* const stripes = sessions_.stripes())
            stripes->step({profile_.limit_down, profile_.limit_up},
                          [this](const lt::torrent_handle& torrent) {
                              return limits_of(torrents_.id_of(torrent).value_or(0));
                          });
        take_plugin_events(sessions_, torrents_, events);
        return events;
    }

    TorrentStatus status(TorrentId torrent) const override {
        if (torrents_.dormant(torrent)) return dormant_status();
        const lt::torrent_handle& handle = torrents_.at(torrent);
        TorrentStatus status = on_network_thread(session_, [&] { return sessions_.status(handle); });
        sessions_.fan_out().add_to(status, handle.info_hashes());
        status.limits_down.session = profile_.limit_down;
        status.limits_up.session = profile_.limit_up;
        status.limits_down.torrent = limits_of(torrent).down;
        status.limits_up.torrent = limits_of(torrent).up;
        return sessions_.with_stripes(handle, status);
    }

    void dial(TorrentId torrent, const std::vector<Endpoint>& peers) override {
        for (const Endpoint& peer : peers) at(torrent).connect_peer(to_libtorrent(peer));
        if (at(torrent).trackers().empty()) dial_now(at(torrent));  // with trackers it would announce again
    }

    void flush(TorrentId torrent) override { at(torrent).flush_cache(); }

    void request_resume_data(TorrentId torrent) override {
        if (const auto dormant = torrents_.dormant(torrent))
            return told_.push_back(dormant_resume_data(torrent, *dormant));
        // Without a flush: it tells only of blocks that are in the files.
        at(torrent).save_resume_data();
    }

    void reannounce(TorrentId torrent) override { finder_.reannounce(at(torrent)); }

    void pause(TorrentId torrent) override {
        if (!torrents_.pause_dormant(torrent, true)) at(torrent).pause();
    }

    void add_piece(TorrentId torrent, std::uint32_t piece, std::vector<char> bytes) override {
        at(torrent).add_piece(to_libtorrent(piece), std::move(bytes));
    }

    void prefer_pieces(TorrentId torrent, std::uint32_t first, std::uint32_t end) override {
        for (; first < end; ++first) at(torrent).piece_priority(to_libtorrent(first), lt::top_priority);
    }

    void put_item(const std::string& item) override { client::put_item(session_, item); }

    void get_item(const std::string& key, const std::string& salt) override {
        std::array<char, 32> bytes{};
        std::copy_n(key.begin(), std::min(key.size(), bytes.size()), bytes.begin());
        session_.dht_get_item(bytes, salt);
    }

    void tell_peers(const std::map<std::string, std::vector<std::string>>& items) override {
        sessions_.news().items->tell(items);
    }

    void request_activity() override { session_.post_torrent_updates({}); }

    void limit(TorrentId torrent, std::uint64_t down, std::uint64_t up, int priority) override {
        record_limits(torrent, {down, up, priority});
        const bool dormant = torrents_.change_dormant(torrent, [&](DormantTorrent& one) {
            one.limit_down = native_rate(down);
            one.limit_up = native_rate(up);
        });
        if (dormant) return;
        at(torrent).set_download_limit(native_rate(down));
        at(torrent).set_upload_limit(native_rate(up));
    }

    void limit_peers(TorrentId torrent, int peers) override {
        const int connections = torrent_limit(network_, peers);
        const bool dormant = torrents_.change_dormant(
            torrent, [connections](DormantTorrent& one) { one.connections = connections; });
        if (!dormant) at(torrent).set_max_connections(connections);
    }

    void limit_session(std::uint64_t down, std::uint64_t up, int peers) override {
        profile_.limit_down = down;
        profile_.limit_up = up;
        if (down != 0 || up != 0) sessions_.prepare_for_limits();
        lt::settings_pack settings;
        settings.set_int(lt::settings_pack::download_rate_limit, native_rate(down));
        settings.set_int(lt::settings_pack::upload_rate_limit, native_rate(up));
        settings.set_int(lt::settings_pack::connections_limit,
                         session_limit(network_, peers, open_files_allowed()));
        session_.apply_settings(std::move(settings));
    }

    void move(TorrentId torrent, const std::filesystem::path& folder) override {
        at(torrent).move_storage(folder.string(), lt::move_flags_t::fail_if_exist);
    }

    void place_files(TorrentId torrent, const std::map<std::uint32_t, std::string>& paths) override {
        const lt::torrent_handle& handle = at(torrent);
        const auto info = handle.torrent_file();
        if (!info) return;
        const std::vector<lt::file_index_t> files = content_files(info->files());
        for (const auto& [number, path] : paths) handle.rename_file(files.at(number), path);
    }

    void choose_files(TorrentId torrent, const std::vector<std::int8_t>& choices) override {
        const auto info = at(torrent).torrent_file();
        if (info) at(torrent).prioritize_files(file_priorities(info->files(), choices));
    }

    void add_web_seed(TorrentId torrent, const std::string& url) override { at(torrent).add_url_seed(url); }

    void remove_web_seed(TorrentId torrent, const std::string& url) override {
        at(torrent).remove_url_seed(url);
    }

    void remove_web_seeds(TorrentId torrent) override {
        const lt::torrent_handle handle = at(torrent);
        for (const std::string& url : handle.url_seeds()) handle.remove_url_seed(url);
    }

    void set_trackers(TorrentId torrent, const std::vector<std::vector<std::string>>& tiers) override {
        at(torrent).replace_trackers(tracker_urls_.with_keys(announce_entries(tiers)));
    }

    DiskCounts disk_counts() const override {
        const disk::DiskTimes& times = sessions_.disk_times();
        return {times.piece_hash.counts(), times.write.counts()};
    }

    std::vector<CardUse> card_use() const override { return sessions_.card_use(); }
    ZoneTraffic zone_traffic() const override { return sessions_.zone_traffic(); }

    std::vector<PeerDetail> peer_details(TorrentId torrent) const override {
        if (torrents_.dormant(torrent)) return {};
        return sessions_.with_stripes(torrents_.at(torrent), peers_of(torrents_.at(torrent)));
    }

    std::vector<int> availability(TorrentId torrent) const override {
        std::vector<int> counts;
        if (torrents_.dormant(torrent)) return counts;
        torrents_.at(torrent).piece_availability(counts);
        return sessions_.with_stripes(torrents_.at(torrent), std::move(counts));
    }

    std::vector<TrackerDetail> tracker_details(TorrentId torrent) const override {
        auto trackers = torrents_.dormant(torrent) ? torrents_.dormant_trackers(torrent)
                                                   : trackers_of(torrents_.at(torrent));
        for (TrackerDetail& tracker : trackers) tracker.url = tracker_urls_.without_key(tracker.url);
        return trackers;
    }

    std::vector<std::uint64_t> file_progress(TorrentId torrent) const override {
        if (const auto dormant = torrents_.dormant(torrent)) return dormant_file_progress(*dormant);
        return content_file_progress(torrents_.at(torrent));
    }

    std::vector<bool> have(TorrentId torrent) const override {
        if (const auto dormant = torrents_.dormant(torrent))
            return std::vector<bool>(static_cast<std::size_t>(dormant->pieces), true);
        const lt::torrent_status status = torrents_.at(torrent).status(lt::torrent_handle::query_pieces);
        std::vector<bool> have;
        for (const bool piece : status.pieces) have.push_back(piece);
        return have;
    }

  private:
    using Clock = std::chrono::steady_clock;

    /// Brings it back where it is dormant.
    [[nodiscard]] const lt::torrent_handle& at(TorrentId id) { return torrents_.wake(id); }

    void resume(TorrentId id) {
        const bool unverified = has_unverified_piece(at(id));
        // Resuming resets the totals. Periodic reports could miss both their last value and the decrease.
        const bool paused = static_cast<bool>(at(id).flags() & lt::torrent_flags::paused);
        if (paused) report_activity(id);
        at(id).clear_error();
        at(id).resume();
        if (unverified) at(id).force_recheck();
        if (paused) report_activity(id);
    }

    /// As many peers a second as there are torrents, where nobody minds. What a new torrent dials at once
    /// counts too: thousands of small ones would leave nothing for those whose first peer did not answer.
    void dial_for_all() {
        constexpr std::size_t kMost = 2000;
        const int speed = static_cast<int>(std::min(torrents_.awake(), kMost));
        if (network_.smooth_connects || speed < 2 * dialled_a_second_) return;
        dialled_a_second_ = speed;
        lt::settings_pack settings;
        settings.set_int(lt::settings_pack::connection_speed, speed);
        session_.apply_settings(std::move(settings));
    }

    void queue_events(const std::vector<lt::alert*>& alerts) {
        for (Event& event : torrents_.take_woken()) told_.push_back(std::move(event));
        // These precede the alerts, which may include the end of the flush that found them.
        for (Event& event : take_lost_writes(sessions_, torrents_)) told_.push_back(std::move(event));
        for (const lt::alert* alert : alerts) take(*alert, told_);
    }

    /// Whatever goes wrong with one alert is the trouble of its torrent.
    void take(const lt::alert& alert, std::vector<Event>& events) {
        const auto find = [this](const lt::torrent_handle& handle) { return torrents_.id_of(handle); };
        try {
            if (const auto* const done = lt::alert_cast<lt::torrent_deleted_alert>(&alert))
                return report_deletion(done->info_hashes, {});
            if (const auto* const failed = lt::alert_cast<lt::torrent_delete_failed_alert>(&alert))
                return report_deletion(failed->info_hashes, failed->error);
            if (const auto* const warning = lt::alert_cast<lt::tracker_warning_alert>(&alert))
                return reporter_.on_warning(*warning);
            auto event = translate(alert, find, tracker_urls_);
            if (!event) return;
            if (auto* const changed = std::get_if<ActivityChanged>(&*event)) {
                complete_activity(changed->torrents, sessions_, torrents_);
                for (const TorrentActivity& activity : changed->torrents) torrents_.update(activity);
            }
            if (const auto* const checked = std::get_if<ContentChecked>(&*event);
                checked && with_named_peers_.erase(checked->torrent) > 0)
                dial_now(at(checked->torrent));
            if (const auto* const listening = std::get_if<Listening>(&*event))
                return finder_.socket_opened(listening->endpoint, events);
            if (const auto* const metadata = std::get_if<MetadataReceived>(&*event)) {
                exact_sources_.remove(metadata->torrent);
                const auto info = at(metadata->torrent).torrent_file();
                if (info && lacks_piece_layers(*info)) layer_waits_.add(metadata->torrent, Clock::now());
            }
            events.push_back(std::move(*event));
        } catch (const std::exception& failure) {
            const auto* const of_torrent = dynamic_cast<const lt::torrent_alert*>(&alert);
            const auto id = of_torrent == nullptr ? std::nullopt : find(of_torrent->handle);
            if (id) {
                events.push_back(TorrentFailed{*id, {}, 0, failure.what()});
            } else {
                log::error("cannot process a libtorrent event",
                           {{"event", alert.what()}, {"why", failure.what()}});
            }
        }
    }

    /// Reports the torrent's activity of this moment, after all earlier events.
    void report_activity(TorrentId id) {
        ActivityChanged changed{{activity_of(id, at(id).status({}))}};
        queue_pending_alerts();
        complete_activity(changed.torrents, sessions_, torrents_);
        told_.emplace_back(std::move(changed));
    }

    void queue_pending_alerts() {
        std::vector<lt::alert*> alerts;
        session_.pop_alerts(&alerts);
        queue_events(alerts);
    }

    void report_deletion(const lt::info_hash_t& hashes, const lt::error_code& error) {
        if (const auto removed = deleting_.extract(hashes))
            told_.emplace_back(ContentDeleted{removed.mapped(), error ? error.message() : ""});
    }

    void record_limits(TorrentId id, RateLimits limits) {
        limits_.erase(id);
        if (limits.any() || limits.priority != 0) limits_.emplace(id, limits);
        if (limits.any()) sessions_.prepare_for_limits();
        if (const auto* const awake = torrents_.find_awake(id))
            sessions_.fan_out().set_priority(awake->info_hashes(), limits.priority);
    }

    /// A dormant torrent comes back without its priority.
    void restore_priorities() {
        if (Clock::now() < next_priorities_) return;
        next_priorities_ = Clock::now() + std::chrono::seconds(1);
        for (const auto& [id, limits] : limits_)
            if (const auto* const awake = torrents_.find_awake(id))
                sessions_.fan_out().set_priority(awake->info_hashes(), limits.priority);
    }

    [[nodiscard]] RateLimits limits_of(TorrentId id) const {
        const auto found = limits_.find(id);
        return found == limits_.end() ? RateLimits() : found->second;
    }

    /// Peers that the user named would otherwise wait for libtorrent's next round of connecting.
    void dial_now(const lt::torrent_handle& torrent) {
        on_network_thread(session_, [&] { DialNow::dial_if_running(torrent); });
    }

    void poll_layers(std::vector<Event>& events) {
        layer_waits_.poll(Clock::now(), [&](TorrentId id) {
            try {
                const auto info = at(id).torrent_file_with_hashes();
                if (!info || lacks_piece_layers(*info)) return false;
                events.push_back(PieceLayersReceived{id, piece_layers_of(*info)});
            } catch (const std::exception& failure) {
                events.push_back(TorrentFailed{id, {}, 0, failure.what()});
            }
            return true;
        });
    }

    /// libtorrent would close the connections to seeds of a torrent that downloads nothing yet.
    void keep_idle_connections(bool keep) {
        lt::settings_pack settings;
        settings.set_bool(lt::settings_pack::close_redundant_connections, !keep);
        session_.apply_settings(std::move(settings));
    }

    void forget_unapproved(TorrentId id) {
        if (unapproved_.erase(id) > 0 && unapproved_.empty()) keep_idle_connections(false);
    }

    WakeEvent wake_up_;  // there are alerts: libtorrent's thread signals it
    std::shared_ptr<std::atomic<bool>> refused_ = std::make_shared<std::atomic<bool>>();
    SessionProfile profile_;
    const NetworkProfile& network_;
    std::map<TorrentId, RateLimits> limits_;  ///< of torrents that have any; stripes get a part of them
    Clock::time_point next_priorities_{};
    std::set<TorrentId> with_named_peers_;  ///< until their files are checked
    std::set<TorrentId> unapproved_;
    std::multimap<lt::info_hash_t, TorrentId> deleting_;
    LayerWaits layer_waits_;
    ExactSources exact_sources_{profile_, wake_up_};
    std::vector<Event> told_;  ///< with the next events
    int dialled_a_second_ = network_.connection_speed;
    Sessions sessions_;
    lt::session& session_ = sessions_.main();
    TrackerUrls tracker_urls_{sessions_.members()};
    SessionTorrents torrents_;  ///< ends before the session
    PeerFinder finder_{sessions_, torrents_, profile_};
    ProgressReporter reporter_{sessions_, torrents_, [this](TorrentId torrent) { return status(torrent); }};
};

}  // namespace

std::unique_ptr<Swarm> open_swarm(const SessionProfile& profile) {
    // Two processes can bind the same free port at once. The second then fails in listen(2), where libtorrent
    // does not try the next port.
    constexpr int kMaxTries = 10;
    const bool any_port =
        std::ranges::all_of(profile.listen, [](const Endpoint& one) { return one.port == 0; });
    for (int tries = 1;; ++tries) {
        // The session's threads inherit the priority of the thread that creates it. The user's hooks must
        // not.
        auto session = std::async(profile.yields ? std::launch::async : std::launch::deferred, [&profile] {
                           if (profile.yields) lower_thread_priority();
                           return std::make_unique<TorrentSession>(profile);
                       }).get();
        if (!any_port || tries == kMaxTries || !session->found_port_taken()) return session;
    }
}

}  // namespace shoal::client
