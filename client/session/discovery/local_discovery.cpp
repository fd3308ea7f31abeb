#include "client/session/discovery/local_discovery.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <functional>
#include <libtorrent/alert_types.hpp>
#include <libtorrent/peer_info.hpp>
#include <libtorrent/torrent_info.hpp>
#include <libtorrent/torrent_status.hpp>
#include <random>
#include <utility>

#include "client/session/discovery/lsd_link.hpp"
#include "client/session/internals/dial_now.hpp"
#include "client/session/wire/endpoint.hpp"
#include "client/session/wire/network_thread.hpp"
#include "common/base/log.hpp"

namespace shoal::client {
namespace lt = libtorrent;

namespace {

constexpr std::size_t kHashesPerPacket = 20;  // they fit into the minimum MTU of IPv6

/// Announces a torrent whenever it becomes ready for peers.
class LsdTrigger : public lt::torrent_plugin {
  public:
    LsdTrigger(std::shared_ptr<LocalDiscovery> discovery, lt::torrent_handle torrent)
        : discovery_(std::move(discovery)), torrent_(std::move(torrent)) {}

    void on_files_checked() override { discovery_->announce(torrent_); }
    bool on_resume() override {
        if (!DialNow::is_dialling()) discovery_->announce(torrent_);
        return false;
    }

  private:
    std::shared_ptr<LocalDiscovery> discovery_;
    lt::torrent_handle torrent_;
};

bool is_private_torrent(const lt::torrent_handle& torrent) {
    const auto info = torrent.torrent_file();
    return info != nullptr && info->priv();
}

bool is_ready_for_peers(const lt::torrent_status& status) {
    return !status.errc && !(status.flags & lt::torrent_flags::paused) &&
           status.state != lt::torrent_status::checking_files &&
           status.state != lt::torrent_status::checking_resume_data;
}

}  // namespace

LocalDiscovery::LocalDiscovery(std::chrono::seconds interval)
    : interval_(interval), cookie_(fmt::format("{:x}", std::random_device()() >> 1)) {}

void LocalDiscovery::announce(const lt::torrent_handle& torrent) {
    // Plugins are called before the torrent's state changes.
    boost::asio::post(session_.get_context(), [this, self = shared_from_this(), torrent] {
        constexpr std::size_t kMaxRepeats = 32;  // thousands of torrents may start together
        send({torrent}, links_);
        std::erase_if(repeats_, [&](const auto& repeat) { return repeat.second == torrent; });
        for (const int seconds : {2, 6})
            repeats_.emplace(Clock::now() + std::chrono::seconds(seconds), torrent);
        while (repeats_.size() > kMaxRepeats) repeats_.erase(repeats_.begin());
    });
}

std::shared_ptr<lt::torrent_plugin> LocalDiscovery::new_torrent(const lt::torrent_handle& torrent,
                                                                lt::client_data_t) {
    torrents_.push_back(torrent);
    if (torrent.torrent_file() == nullptr) announce(torrent);  // a magnet link has no files to check
    return std::make_shared<LsdTrigger>(shared_from_this(), torrent);
}

void LocalDiscovery::on_alert(const lt::alert* alert) {
    const auto* const listening = lt::alert_cast<lt::listen_succeeded_alert>(alert);
    if (listening == nullptr || (listening->socket_type != lt::socket_type_t::tcp &&
                                 listening->socket_type != lt::socket_type_t::tcp_ssl))
        return;
    const Endpoint at = from_libtorrent(listening->address, listening->port);
    listening_[at.address] = at.port;
    next_update_ = {};
    boost::asio::post(session_.get_context(), [self = shared_from_this()] { self->update_links(); });
}

void LocalDiscovery::on_tick() {
    const Clock::time_point now = Clock::now();
    update_links();
    std::vector<lt::torrent_handle> due;
    while (!repeats_.empty() && repeats_.begin()->first <= now)
        due.push_back(repeats_.extract(repeats_.begin()).mapped());
    const std::size_t batch = std::min(torrents_.size(), kHashesPerPacket);
    if (batch > 0 && (now - last_periodic_) * torrents_.size() >= interval_ * batch) {
        last_periodic_ = now;
        for (std::size_t count = 0; count < batch; ++count) {
            due.push_back(torrents_.front());
            torrents_.pop_front();
            torrents_.push_back(due.back());
        }
    }
    send(due, links_);
}

void LocalDiscovery::abort() {
    aborted_ = true;
    for (const Link& link : std::exchange(links_, {})) link.sockets->close();
}

std::vector<LocalDiscovery::Link> LocalDiscovery::wanted_links() const {
    constexpr std::size_t kMaxLinks = 32;  // each has two descriptors
    const std::vector<InterfaceAddress> addresses = interface_addresses();
    // Peers would otherwise send content through a public network although they share a private one.
    const bool has_private = std::ranges::any_of(addresses, [&](const InterfaceAddress& own) {
        const bool listens = listening_.contains(own.address) || listening_.contains(IpAddress::v4({}));
        return listens && own.has_carrier && !is_public(own.address) && !own.address.is_loopback() &&
               !is_link_local(own.address) && !own.is_container_bridge;
    });
    std::vector<Link> wanted;
    for (const InterfaceAddress& own : addresses) {
        // libtorrent does not connect to link-local IPv6 addresses.
        if (!own.has_carrier || (own.address.is_v6() && is_link_local(own.address))) continue;
        for (const auto& [address, port] : listening_) {
            if (address.is_v6() != own.address.is_v6()) continue;
            if (address.is_unspecified() || address == own.address)
                wanted.push_back({own, port, !has_private || !is_public(own.address)});
            else if (address.is_loopback() && own.address.is_loopback())  // such as 127.0.0.2
                wanted.push_back({{own.interface, address, own.prefix_bits}, port});
        }
    }
    wanted.resize(std::min(wanted.size(), kMaxLinks));
    return wanted;
}

void LocalDiscovery::update_links() {
    constexpr std::chrono::seconds kUpdateEvery{5};
    if (aborted_ || Clock::now() < next_update_) return;
    next_update_ = Clock::now() + kUpdateEvery;
    // A handle keeps the memory of a removed torrent allocated.
    std::erase_if(torrents_, [](const lt::torrent_handle& torrent) { return !torrent.is_valid(); });
    std::vector<Link> old = std::exchange(links_, {});
    std::vector<Link> opened;
    for (Link& link : wanted_links()) {
        const auto same = std::ranges::find_if(old, [&](const Link& other) {
            return other.own == link.own && other.port == link.port && other.announces == link.announces;
        });
        if (same != old.end()) {
            links_.push_back(*same);
            old.erase(same);
            continue;
        }
        try {
            link.sockets = std::make_shared<LsdLink>(session_.get_context(), link.own);
        } catch (const boost::system::system_error& error) {
            log::debug("no local discovery until the next attempt",
                       {{"address", link.own.address.to_string()}, {"why", error.what()}});
            continue;
        }
        link.sockets->receive(std::bind_front(&LocalDiscovery::add_peer, shared_from_this()));
        links_.push_back(link);
        opened.push_back(link);
    }
    for (const Link& link : old) link.sockets->close();
    if (!opened.empty()) send({torrents_.begin(), torrents_.end()}, opened);
}

void LocalDiscovery::send(const std::vector<lt::torrent_handle>& torrents, const std::vector<Link>& links) {
    if (links.empty()) return;
    decltype(LsdMessage::info_hashes) hashes;
    for (const lt::torrent_handle& torrent : torrents)
        unless_removed([&] {
            if (is_private_torrent(torrent) || !is_ready_for_peers(torrent.status({}))) return;
            torrent.info_hashes().for_each([&](const lt::sha1_hash& hash, lt::protocol_version) {
                std::copy(hash.begin(), hash.end(), hashes.emplace_back().begin());
            });
        });
    // Some clients read only one info-hash of a packet. A few therefore get a packet each, and many take
    // turns in the first place.
    constexpr std::size_t kMaxSingleHashes = 4;
    const std::size_t each = hashes.size() <= kMaxSingleHashes ? 1 : kHashesPerPacket;
    if (each > 1) ++rotation_;
    for (std::size_t first = 0; first < hashes.size(); first += each) {
        LsdMessage message{.cookie = cookie_};
        for (std::size_t index = first; index < std::min(first + each, hashes.size()); ++index)
            message.info_hashes.push_back(hashes[(index + (each > 1 ? rotation_ : 0)) % hashes.size()]);
        for (const Link& link : links) {
            message.port = link.port;
            if (link.announces) link.sockets->send(message);
        }
    }
}

void LocalDiscovery::add_peer(const IpAddress& sender, const LsdMessage& message) {
    if (message.cookie == cookie_) return;
    for (const auto& bytes : message.info_hashes) {
        const lt::sha1_hash hash(reinterpret_cast<const char*>(bytes.data()));
        const lt::torrent_handle torrent = session_.find_torrent(hash);
        if (!torrent.is_valid() || is_private_torrent(torrent)) continue;
        const lt::torrent_status before = torrent.status({});
        torrent.connect_peer(to_libtorrent({sender, message.port}), lt::peer_info::lsd,
                             hash == torrent.info_hashes().v1 ? lt::pex_flags_t{} : lt::pex_lt_v2);
        const bool is_new = torrent.status({}).list_peers > before.list_peers;
        if (is_new && !before.is_finished && is_ready_for_peers(before)) DialNow::dial(torrent);
    }
}

}  // namespace shoal::client
