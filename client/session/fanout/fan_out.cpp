#include "client/session/fanout/fan_out.hpp"

#include <algorithm>
#include <chrono>
#include <libtorrent/alert_types.hpp>
#include <libtorrent/extensions.hpp>
#include <libtorrent/info_hash.hpp>
#include <libtorrent/session.hpp>
#include <libtorrent/settings_pack.hpp>
#include <map>
#include <optional>
#include <random>
#include <utility>

#include "client/policy/turnover_pause.hpp"
#include "client/session/fanout/torrent_policy.hpp"
#include "client/session/internals/announced_id.hpp"
#include "client/session/internals/connection_state.hpp"
#include "common/base/mutex.hpp"
#include "common/base/thread_name.hpp"

namespace shoal::client {
namespace lt = libtorrent;

class FanOut::Session : public lt::plugin, public std::enable_shared_from_this<Session> {
  public:
    explicit Session(const FanOutOptions& options)
        : options_(std::make_shared<const FanOutOptions>(options)),
          random_(std::random_device{}()),
          slots_(options.slots),
          queue_slots_({options.slots.fewest, options.slots.most, false}) {}

    lt::feature_flags_t implemented_features() override { return tick_feature | alert_feature; }
    void added(const lt::session_handle& session) override {
        name_this_thread("network");  // libtorrent's, which has no name
        session_ = session;
        if (options_->zone)
            uplink_->zone =
                std::make_shared<SessionZone>(SessionZone{options_->zone, &session_.get_context()});
        // An origin's first peers must not wait for the next tick.
        uplink_->on_choice = [session = weak_from_this()] {
            const auto here = session.lock();
            if (here == nullptr) return;
            here->chooses_ = true;
            here->set_slots();
        };
    }

    std::shared_ptr<lt::torrent_plugin> new_torrent(const lt::torrent_handle& torrent,
                                                    lt::client_data_t) override {
        const std::shared_ptr<FanOutView> view(
            new FanOutView, [session = weak_from_this(), hashes = torrent.info_hashes()](FanOutView* ended) {
                delete ended;
                if (const auto here = session.lock()) here->forget_view(hashes);
            });
        if (options_->zone) internals::change_announced_id(torrent, zone_tag::kOffset, options_->zone->tag());
        // Never 0 and never negative: it travels as a bencoded integer.
        const policy::OriginId self = 1 + random_() % (std::uint64_t{1} << 62);
        auto policy = std::make_shared<TorrentPolicy>(torrent, options_, self, random_(), view, uplink_);
        policy->on_first_piece([session = weak_from_this()](double pieces_a_second) {
            const auto here = session.lock();
            if (here == nullptr) return;
            here->slots_.begin(pieces_a_second);
            here->set_slots();
        });
        // One that was dormant is served at once, without a look at its files.
        if (torrent.status({}).is_seeding) policy->begin();
        const Lock lock(mutex_);
        views_[torrent.info_hashes()] = view;
        return policy;
    }

    void on_tick() override;
    /// libtorrent calls this before it dials the peers of the same answer.
    void on_alert(const lt::alert* alert) override {
        const auto* const warning = lt::alert_cast<lt::tracker_warning_alert>(alert);
        const std::string_view text = warning == nullptr ? "" : warning->warning_message();
        if (options_->zone && text.starts_with(zone_tag::kSiteMessage))
            options_->zone->use_site(text.substr(zone_tag::kSiteMessage.size()));
    }

    std::shared_ptr<FanOutView> view(const lt::info_hash_t& torrent) const {
        const Lock lock(mutex_);
        // A magnet link may have named only one hash of a hybrid torrent.
        for (const lt::info_hash_t& key : {torrent, lt::info_hash_t(torrent.v1), lt::info_hash_t(torrent.v2)})
            if (const auto found = views_.find(key); found != views_.end()) return found->second.lock();
        return nullptr;
    }

  private:
    void forget_view(const lt::info_hash_t& torrent) {
        const Lock lock(mutex_);
        // The torrent may be back already, with another one.
        const auto found = views_.find(torrent);
        if (found != views_.end() && found->second.expired()) views_.erase(found);
    }
    void set_slots();
    void keep_neighbours(int max_failcount);

    std::shared_ptr<const FanOutOptions> options_;
    std::mt19937_64 random_;
    lt::session_handle session_;
    policy::UnchokeSlots slots_;
    /// For torrents of one piece. Never everybody: UploadQueue chooses only among peers that wait.
    policy::UnchokeSlots queue_slots_;
    std::shared_ptr<Uplink> uplink_ = std::make_shared<Uplink>();
    bool chooses_ = false;
    policy::TurnoverPause turnover_;
    policy::TimePoint looked_ = TorrentPolicy::now();
    int slots_set_ = static_cast<int>(slots_.slots().value());  ///< what make_session_params begins with
    mutable Mutex mutex_;
    /// A view lives as long as its torrent's policy.
    std::map<lt::info_hash_t, std::weak_ptr<FanOutView>> views_ SHOAL_GUARDED_BY(mutex_);
};

void FanOut::Session::on_tick() {
    const policy::TimePoint now = TorrentPolicy::now();
    const double seconds = std::chrono::duration<double>(now - std::exchange(looked_, now)).count();
    const double pieces_sent = std::exchange(uplink_->pieces_sent, 0.0);
    const double single_pieces_sent = std::exchange(uplink_->single_pieces_sent, 0.0);
    if (seconds > 0) {
        slots_.sample(pieces_sent / seconds);
        queue_slots_.sample(single_pieces_sent / seconds);
    }
    // Who rations decides who gets what, and a choked peer could not fetch it.
    chooses_ = std::exchange(uplink_->chooses, false);
    set_slots();
    uplink_->queue->serve();
    std::erase_if(uplink_->origins_at_work,
                  [now](const auto& origin) { return now - origin.second > policy::OriginLink::kPatience; });
    if (options_->max_failcount) keep_neighbours(*options_->max_failcount);
}

void FanOut::Session::keep_neighbours(int max_failcount) {
    const auto change = turnover_.tick();
    if (change == policy::TurnoverPause::Change::kNone) return;
    // Who failed at least 0 times is nobody to dial.
    const bool hide = change == policy::TurnoverPause::Change::kHide;
    lt::settings_pack settings;
    settings.set_int(lt::settings_pack::max_failcount, hide ? 0 : max_failcount);
    session_.apply_settings(std::move(settings));
}

void FanOut::Session::set_slots() {
    const auto some = chooses_ ? std::nullopt : slots_.slots();
    const int slots = some ? static_cast<int>(std::max(*some, queue_slots_.slots().value_or(0))) : -1;
    if (std::exchange(slots_set_, slots) == slots) return;
    lt::settings_pack settings;
    settings.set_int(lt::settings_pack::unchoke_slots_limit, slots);
    session_.apply_settings(std::move(settings));
}

FanOut::FanOut(const FanOutOptions& options) : session_(std::make_shared<Session>(options)) {}
FanOut::~FanOut() = default;

void FanOut::attach(lt::session& session) {
    session.add_extension(session_);
}

std::optional<policy::Ration::Status> FanOut::ration_status(const lt::info_hash_t& torrent) const {
    const auto view = session_->view(torrent);
    if (view == nullptr) return std::nullopt;
    const Lock lock(view->mutex);
    return view->ration;
}

int FanOut::rationing_origins(const lt::info_hash_t& torrent) const {
    const auto view = session_->view(torrent);
    if (view == nullptr) return 0;
    const Lock lock(view->mutex);
    return view->rationing_origins;
}

std::map<lt::tcp::endpoint, int> FanOut::tcp_sockets(const lt::info_hash_t& torrent) const {
    std::map<lt::tcp::endpoint, int> sockets;
    const auto view = session_->view(torrent);
    if (view == nullptr) return sockets;
    for (const lt::peer_connection_handle& connection : view->connections)
        if (lt::tcp::socket* const socket = internals::tcp_socket(connection);
            socket != nullptr && socket->is_open())
            sockets.emplace(connection.remote(), socket->native_handle());
    return sockets;
}

void FanOut::set_priority(const lt::info_hash_t& torrent, int priority) const {
    if (const auto view = session_->view(torrent)) view->priority = priority;
}

void FanOut::add_to(TorrentStatus& status, const lt::info_hash_t& torrent) const {
    const auto view = session_->view(torrent);
    if (view == nullptr) return;
    const Lock lock(view->mutex);
    status.rationing_origins = view->rationing_origins;
    status.seeds += view->rationing_origins + view->hidden_seeds;
    if (view->rationing_origins > 0) status.origins_at_work = view->origins_at_work;
    status.slow_suppliers = view->slow_suppliers;
}

}  // namespace shoal::client
