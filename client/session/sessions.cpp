#include "client/session/sessions.hpp"

#include <iterator>
#include <libtorrent/ip_filter.hpp>
#include <libtorrent/session_params.hpp>
#include <utility>

#include "client/policy/served_peers.hpp"
#include "client/session/internals/certificate_lookup.hpp"
#include "client/session/internals/pending_handshakes.hpp"
#include "client/session/listen_settings.hpp"
#include "client/session/membership/member_check.hpp"
#include "client/session/paths/allowed_addresses.hpp"
#include "client/session/paths/fast_paths.hpp"
#include "client/session/session_settings.hpp"
#include "client/session/torrent/start_session.hpp"
#include "client/session/torrent/torrent_control.hpp"
#include "client/session/trust.hpp"
#include "client/swarm/network_threads.hpp"
#include "common/base/log.hpp"
#include "common/posix/open_files.hpp"

namespace shoal::client {
namespace {

FanOutOptions fan_out_options(const SessionProfile& profile, const NetworkProfile& network,
                              std::shared_ptr<OwnZone> zone) {
    FanOutOptions options;
    options.ration = network.ration;
    options.short_trips = network.short_trips;
    if (network.short_trips) options.rationing.open_window = policy::kOpenWindow;
    // A download fills the queue in front of the origin. What the origin offers at a time must last for that
    // longer round trip.
    if (network.short_trips && profile.shares_link_with_source) options.rationing.open_bytes = 4 << 20;
    options.slots = {network.fewest_slots, network.most_slots, network.short_trips};
    options.zone = std::move(zone);
    options.connections = network.connections;
    if (network.peer_turnover == 0) options.max_failcount = network.max_failcount;
    return options;
}

}  // namespace

Sessions::Sessions(const SessionProfile& profile, const std::shared_ptr<std::atomic<bool>>& refused)
    : profile_(profile),
      network_(network_profile(profile.network)),
      zone_(std::make_shared<OwnZone>(find_zone(profile))),
      members_(profile.membership ? std::make_shared<MemberKeys>(profile.membership) : nullptr),
      yielding_(profile.yields ? std::make_shared<YieldingSockets>() : nullptr),
      fan_out_(fan_out_options(profile, network_, zone_)),
      stripes_(start_stripe_sessions()),
      main_(start_main(refused)) {
    fan_out_.attach(main_);
    add_plugins(main_);
    // A stranger must not make this host connect to addresses of its private networks.
    if (network_.trusts_manifests) main_.add_extension(fast_paths(profile_, cards_));
    if (network_.trusts_manifests && !profile_.peers_from.empty())
        main_.add_extension(allowed_addresses(profile_, cards_));
    if (stripes_) stripes_->attach(main_, disk_);
    if (profile.limit_down != 0 || profile.limit_up != 0) prepare_for_limits();
}

void Sessions::prepare_for_limits() {
    if (std::exchange(has_short_tick_, true)) return;
    lt::settings_pack settings;
    settings.set_int(lt::settings_pack::tick_interval, kLimitedTickMs);
    main_.apply_settings(std::move(settings));
}

bool Sessions::update_membership() {
    if (!members_ || !members_->refresh(Clock::now())) return false;
    for (const auto& plugin : member_tls_) plugin->update();
    return true;
}

bool Sessions::update_cards() {
    const Clock::time_point now = Clock::now();
    const bool changed = cards_->refresh(now);
    if (changed || now >= next_zone_update_) {
        zone_->update(find_zone(profile_));
        // Routes are added after their address.
        next_zone_update_ = changed ? now + std::chrono::seconds(5) : Clock::time_point::max();
    }
    if (!changed) return false;
    if (!profile_.socket_for_each_address) return true;
    constexpr auto kInterfaces = lt::settings_pack::listen_interfaces;
    lt::settings_pack settings;
    set_listening(settings, profile_, cards_->current()->addresses);
    if (settings.get_str(kInterfaces) == main_.get_settings().get_str(kInterfaces)) return true;
    if (const auto refusal = utp_refusal_.lock()) refusal->release_ports();
    main_.apply_settings(std::move(settings));
    return true;
}

void Sessions::add_plugins(lt::session& session) const {
    reset_peer_classes(session, network_);
    session.set_ip_filter(filter_for(profile_.peers_from));
    add_torrent_plugins(session, network_, profile_, news_);
    session.add_extension(internals::keep_pending_handshakes());
    if (yielding_)
        session.add_extension(
            [one = yielding_](const lt::torrent_handle&, lt::client_data_t) { return one; });
    session.add_extension(
        [one = card_traffic_](const lt::torrent_handle&, lt::client_data_t) { return one; });
}

std::unique_ptr<StripeSessions> Sessions::start_stripe_sessions() {
    const int count = network_threads(profile_);
    if (count < 2) return nullptr;
    StripeContext context;
    context.usual_connections = network_.connections;
    context.share_checksums = [log = news_.damage](const lt::info_hash_t& whole,
                                                   const lt::info_hash_t& stripe, int index, int stripes) {
        if (const auto checksums = log->checksums(whole).all)
            log->use_checksums(stripe, checksums, index, stripes);
    };
    context.certify = [profile = profile_](const lt::torrent_handle& torrent, const lt::torrent_info& info) {
        show_certificate(torrent, info, profile);
    };
    auto sessions =
        std::make_unique<StripeSessions>(std::move(context), fan_out_options(profile_, network_, zone_));
    const CertificateLookup none(false);
    std::vector<lt::session_params> all;
    for (int index = 0; index < count; ++index) {
        lt::session_params& params = all.emplace_back(make_stripe_params(profile_, index, count));
        if (!members_) continue;
        require_membership(params, members_);
        member_tls_.push_back(MemberTls::add_to(params, members_));
    }
    sessions->start(std::move(all), disk_times_, [this](lt::session& session) { add_plugins(session); });
    return sessions;
}

lt::session Sessions::start_main(const std::shared_ptr<std::atomic<bool>>& refused) {
    lt::session_params params = make_session_params(profile_, refused, members_);
    if (members_) member_tls_.push_back(MemberTls::add_to(params, members_));
    for (const auto& plugin : params.extensions)
        if (const auto refusal = std::dynamic_pointer_cast<UtpRefusal>(plugin)) utp_refusal_ = refusal;
    if (const auto refusal = utp_refusal_.lock())
        refusal->append_to_resets([cards = cards_](std::string_view payload, const IpAddress& from) {
            return answer_card_request(payload, from, cards->current()->cards);
        });
    params.extensions.push_back(refused_peers_);
    if (profile_.lsd && !members_) {
        const std::chrono::seconds interval(network_.local_service_announce_interval);
        params.extensions.push_back(local_discovery_ = std::make_shared<LocalDiscovery>(interval));
    }
    disk_ = disk::use_disk_io(params, disk_times_);
    params.settings.set_int(lt::settings_pack::connections_limit,
                            session_limit(network_, network_.session_connections, open_files_allowed()));
    const CertificateLookup lookup(profile_.contacts_servers);
    return start_session(std::move(params));
}

TorrentStatus Sessions::status(const lt::torrent_handle& torrent) const {
    if (stripes_) stripes_->count_payload();
    TorrentStatus status = status_of(torrent, fan_out_.tcp_sockets(torrent.info_hashes()));
    refused_peers_->add_to(status, torrent);
    return status;
}

ZoneTraffic Sessions::zone_traffic() const {
    return {zone_->name(), zone_->received, zone_->sent};
}

void Sessions::announce_locally(const lt::torrent_handle& torrent) const {
    if (local_discovery_) local_discovery_->announce(torrent);
}

void Sessions::update_ip_filter() {
    const Clock::time_point now = Clock::now();
    bool changed = false;
    for (const auto& [address, duration] : news_.blocks->take()) {
        blocked_[address] = now + duration;
        changed = true;
    }
    for (auto it = blocked_.begin(); it != blocked_.end();) {
        const bool over = it->second <= now;
        changed = changed || over;
        it = over ? blocked_.erase(it) : std::next(it);
    }
    if (!changed) return;
    lt::ip_filter filter = filter_for(profile_.peers_from);
    for (const auto& [address, until] : blocked_) {
        const lt::address one = lt::make_address(address);
        filter.add_rule(one, one, lt::ip_filter::blocked);
    }
    main_.set_ip_filter(filter);
    if (stripes_) stripes_->set_ip_filter(filter);
    log::debug("blocking idle peers", {{"count", std::to_string(blocked_.size())}});
}

}  // namespace shoal::client
