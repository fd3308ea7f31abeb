#include "client/session/dormant/dormant_torrents.hpp"

#include <algorithm>
#include <exception>
#include <functional>
#include <libtorrent/announce_entry.hpp>
#include <libtorrent/extensions.hpp>
#include <libtorrent/settings_pack.hpp>
#include <libtorrent/torrent_info.hpp>
#include <libtorrent/torrent_status.hpp>
#include <libtorrent/write_resume_data.hpp>
#include <memory_resource>
#include <random>
#include <unordered_map>
#include <utility>

#include "client/session/disk/disk_io.hpp"
#include "client/session/dormant/idle_torrents.hpp"
#include "client/session/torrent/torrent_control.hpp"
#include "client/session/torrent/torrent_params.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/base/mutex.hpp"

namespace shoal::client {

using Clock = DormantTorrent::Clock;

lt::add_torrent_params DormantTorrent::params(Clock::time_point now) const {
    TorrentSpec spec;
    spec.label = "dormant torrent";
    spec.manifest = read_manifest();
    spec.have.assign(static_cast<std::size_t>(pieces), true);
    spec.read_only = read_only;
    lt::add_torrent_params params = torrent_params(spec);
    params.save_path = *folder;
    // The subscription is not among the flags that a torrent tells.
    params.flags = flags | lt::torrent_flags::update_subscribe | lt::torrent_flags::no_verify_files |
                   lt::torrent_flags::override_trackers;
    for (const TrackerPlace& tracker : *trackers) {
        params.trackers.push_back(tracker.url);
        params.tracker_tiers.push_back(tracker.tier);
    }
    params.max_connections = connections;
    params.download_limit = limit_down;
    params.upload_limit = limit_up;
    set_times(params, now);
    return params;
}

void DormantTorrent::set_times(lt::add_torrent_params& params, Clock::time_point now) const {
    const auto slept =
        paused() ? 0
                 : static_cast<int>(std::chrono::duration_cast<std::chrono::seconds>(now - since).count());
    params.active_time = seconds_active + slept;
    params.finished_time = params.seeding_time = seconds_seeding + slept;
}

TorrentStatus dormant_status() {
    TorrentStatus status;
    status.state = TorrentStatus::State::kSeeding;
    return status;
}

std::vector<std::uint64_t> dormant_file_progress(const DormantTorrent& torrent) {
    const lt::add_torrent_params params = torrent.params(Clock::now());
    std::vector<std::uint64_t> sizes;
    for (const lt::file_index_t file : content_files(params.ti->files()))
        sizes.push_back(static_cast<std::uint64_t>(params.ti->files().file_size(file)));
    return sizes;
}

ResumeDataReady dormant_resume_data(TorrentId id, const DormantTorrent& torrent) {
    lt::add_torrent_params params;
    params.info_hashes = torrent.hashes;
    torrent.set_times(params, Clock::now());
    const std::vector<char> state = lt::write_resume_data_buf(params);
    return {
        id, std::vector<bool>(static_cast<std::size_t>(torrent.pieces), true), {state.begin(), state.end()}};
}

namespace {

/// As peers call it: a v2 hash is cut to the length of v1's.
std::vector<lt::sha1_hash> names_of(const lt::info_hash_t& hashes) {
    std::vector<lt::sha1_hash> names;
    hashes.for_each([&names](const lt::sha1_hash& hash, lt::protocol_version) { names.push_back(hash); });
    return names;
}

}  // namespace

/// What both threads share.
class DormantTorrents::Table : public lt::plugin {
  public:
    void added(const lt::session_handle& session) override { session_ = session; }

    bool on_unknown_torrent(const lt::info_hash_t& hash, const lt::peer_connection_handle&,
                            lt::add_torrent_params& params) override {
        const auto torrent = wake_called(hash);
        if (!torrent) return false;
        try {
            params = torrent->params(Clock::now());
            return true;
        } catch (const std::exception& failure) {
            // Its owner will find out too, and knows which torrent it is.
            log::error("cannot reload a dormant torrent for an incoming peer", {{"why", failure.what()}});
            return false;
        }
    }

    /// On libtorrent's thread: nobody connects between the look at the torrent and its end.
    void take_out(TorrentId id, const lt::torrent_handle& torrent, std::function<std::string()> read) {
        if (!IdleTorrents::may_leave(torrent)) return;
        const lt::torrent_status status = torrent.status(lt::torrent_handle::query_save_path);
        TrackerList trackers;
        for (const lt::announce_entry& tracker : torrent.trackers())
            trackers.push_back({tracker.url, tracker.tier});
        DormantTorrent one;
        one.read_only = status.storage_mode == disk::kReadOnly;
        one.hashes = status.info_hashes;
        one.read_manifest = std::move(read);
        one.flags = torrent.flags();
        one.connections = torrent.max_connections();
        one.limit_down = std::max(0, torrent.download_limit());
        one.limit_up = std::max(0, torrent.upload_limit());
        one.pieces = torrent.torrent_file()->num_pieces();
        one.is_private = torrent.torrent_file()->priv();
        one.uploaded = status.total_payload_upload;
        one.downloaded = status.total_payload_download;
        one.seconds_active = static_cast<int>(status.active_duration.count());
        one.seconds_seeding = static_cast<int>(status.finished_duration.count());
        one.since = Clock::now();
        insert(id, std::move(one), status.save_path, std::move(trackers));
        // Or it would tell them that it stops.
        torrent.replace_trackers({});
        session_.remove_torrent(torrent);
    }

    void insert(TorrentId id, DormantTorrent torrent, const std::string& folder, TrackerList trackers) {
        const Lock lock(mutex_);
        // Most have the same as the one before them.
        if (folder_ == nullptr || *folder_ != folder) folder_ = std::make_shared<const std::string>(folder);
        if (trackers_ == nullptr || *trackers_ != trackers)
            trackers_ = std::make_shared<const TrackerList>(std::move(trackers));
        torrent.folder = folder_;
        torrent.trackers = trackers_;
        for (const lt::sha1_hash& hash : names_of(torrent.hashes)) ids_[hash] = id;
        torrents_[id] = std::move(torrent);
    }

    std::optional<DormantTorrent> find(TorrentId id) {
        const Lock lock(mutex_);
        const auto found = torrents_.find(id);
        return found == torrents_.end() ? std::nullopt : std::optional(found->second);
    }

    bool change(TorrentId id, const std::function<void(DormantTorrent&)>& change) {
        const Lock lock(mutex_);
        const auto found = torrents_.find(id);
        if (found == torrents_.end() || found->second.woken) return false;
        change(found->second);
        return true;
    }

    /// It could not be brought back.
    void stays(TorrentId id) {
        const Lock lock(mutex_);
        if (const auto found = torrents_.find(id); found != torrents_.end()) found->second.woken = false;
    }

    bool erase(TorrentId id, bool woken) {
        const Lock lock(mutex_);
        const auto found = torrents_.find(id);
        if (found == torrents_.end() || (found->second.woken && !woken)) return false;
        for (const lt::sha1_hash& hash : names_of(found->second.hashes)) ids_.erase(hash);
        torrents_.erase(found);
        return true;
    }

    std::vector<TorrentId> take_woken() {
        const Lock lock(mutex_);
        return std::exchange(woken_, {});
    }

  private:
    /// @param hash  as it is in a handshake
    std::optional<DormantTorrent> wake_called(const lt::info_hash_t& hash) {
        const Lock lock(mutex_);
        TorrentId id = 0;
        for (const lt::sha1_hash& one : names_of(hash))
            if (const auto found = ids_.find(one); found != ids_.end()) id = found->second;
        const auto found = torrents_.find(id);
        if (found == torrents_.end() || found->second.paused()) return std::nullopt;
        if (!std::exchange(found->second.woken, true)) woken_.push_back(id);
        return found->second;
    }

    lt::session_handle session_;  ///< of libtorrent's thread
    Mutex mutex_;
    /// Keeps the entries together. In the holes that torrents leave, each would keep a page from the system.
    std::pmr::unsynchronized_pool_resource memory_;
    std::pmr::unordered_map<TorrentId, DormantTorrent> torrents_ SHOAL_GUARDED_BY(mutex_){&memory_};
    std::pmr::unordered_map<lt::sha1_hash, TorrentId> ids_ SHOAL_GUARDED_BY(mutex_){&memory_};
    std::vector<TorrentId> woken_ SHOAL_GUARDED_BY(mutex_);
    std::shared_ptr<const std::string> folder_ SHOAL_GUARDED_BY(mutex_);
    std::shared_ptr<const TrackerList> trackers_ SHOAL_GUARDED_BY(mutex_);
};

DormantTorrents::DormantTorrents(lt::session_handle session)
    : session_(std::move(session)), table_(std::make_shared<Table>()) {
    session_.add_extension(table_);
}

DormantTorrents::~DormantTorrents() = default;

void DormantTorrents::answer_peers() {
    // libtorrent hangs up on whoever dials while it has no torrent, or all of them are paused. The setting
    // ends the second; for the first there is one that does nothing.
    lt::settings_pack settings;
    settings.set_bool(lt::settings_pack::incoming_starts_queued_torrents, true);
    session_.apply_settings(std::move(settings));
    lt::add_torrent_params nothing;
    std::random_device random;
    std::generate(nothing.info_hashes.v1.begin(), nothing.info_hashes.v1.end(), std::ref(random));
    nothing.save_path = "/";
    nothing.flags = lt::torrent_flags::paused;
    session_.add_torrent(std::move(nothing));
}

void DormantTorrents::add(TorrentId id, const lt::add_torrent_params& params,
                          std::function<std::string()> read_manifest) {
    TrackerList trackers;
    for (const lt::announce_entry& tracker : params.ti->trackers())
        trackers.push_back({tracker.url, tracker.tier});
    for (std::size_t i = 0; i < params.trackers.size(); ++i) {
        const auto same = [&](const TrackerPlace& one) { return one.url == params.trackers[i]; };
        if (std::none_of(trackers.begin(), trackers.end(), same))
            trackers.push_back(
                {params.trackers[i], i < params.tracker_tiers.size() ? params.tracker_tiers[i] : 0});
    }
    std::stable_sort(
        trackers.begin(), trackers.end(),
        [](const TrackerPlace& one, const TrackerPlace& other) { return one.tier < other.tier; });
    DormantTorrent one;
    one.hashes = params.ti->info_hashes();
    one.read_manifest = std::move(read_manifest);
    one.flags = params.flags & ~lt::torrent_flags::duplicate_is_error;
    one.connections = params.max_connections;
    one.limit_down = params.download_limit;
    one.limit_up = params.upload_limit;
    one.pieces = params.ti->num_pieces();
    one.is_private = params.ti->priv();
    one.read_only = params.storage_mode == disk::kReadOnly;
    one.seconds_active = params.active_time;
    one.seconds_seeding = params.finished_time;
    one.since = Clock::now();
    table_->insert(id, std::move(one), params.save_path, std::move(trackers));
}

void DormantTorrents::take_out(TorrentId id, lt::torrent_handle torrent,
                               const std::function<std::string()>& read_manifest) {
    // The way to run something on libtorrent's thread: it asks for an extension, and gets none.
    torrent.add_extension(
        [table = table_, id, read_manifest](const lt::torrent_handle& here, lt::client_data_t) {
            table->take_out(id, here, read_manifest);
            return std::shared_ptr<lt::torrent_plugin>();
        });
}

void DormantTorrents::settle() const {
    [[maybe_unused]] const bool answered = session_.is_paused();  // after all that was asked before
}

std::optional<DormantTorrent> DormantTorrents::find(TorrentId id) const {
    return table_->find(id);
}

bool DormantTorrents::change(TorrentId id, const std::function<void(DormantTorrent&)>& change) {
    return table_->change(id, change);
}

lt::torrent_handle DormantTorrents::wake(TorrentId id) {
    const auto torrent = table_->find(id);
    if (!torrent) throw Error(ExitCode::kFailed, "dormant torrent", "not found");
    try {
        // The one that is there, where a peer was faster.
        lt::torrent_handle handle = session_.add_torrent(torrent->params(Clock::now()));
        table_->erase(id, true);
        return handle;
    } catch (const std::exception&) {
        table_->stays(id);
        throw;
    }
}

bool DormantTorrents::erase(TorrentId id) {
    return table_->erase(id, false);
}

std::vector<TorrentId> DormantTorrents::take_woken() {
    return table_->take_woken();
}

}  // namespace shoal::client
