#include "client/session/stripes/stripe_sessions.hpp"

#include <algorithm>
#include <atomic>
#include <libtorrent/ip_filter.hpp>
#include <libtorrent/session_params.hpp>
#include <libtorrent/torrent_info.hpp>
#include <map>
#include <optional>
#include <random>
#include <utility>

#include "client/session/stripes/stripe_layout.hpp"
#include "client/session/stripes/striped_torrent.hpp"
#include "client/session/torrent/start_session.hpp"
#include "client/session/torrent/torrent_control.hpp"
#include "client/session/wire/network_thread.hpp"
#include "common/posix/parallel_for.hpp"
#include "common/posix/usable_cores.hpp"

namespace shoal::client {
namespace {

/// Parts of the download and the upload limit.
struct Fractions {
    double down = 1;
    double up = 1;
};

int part_of(std::uint64_t limit, double fraction) {
    if (limit == 0) return 0;
    return native_rate(
        std::max<std::uint64_t>(1, static_cast<std::uint64_t>(static_cast<double>(limit) * fraction)));
}

void limit_session(lt::session_handle& session, RateLimits limits, Fractions part) {
    lt::settings_pack settings;
    settings.set_int(lt::settings_pack::download_rate_limit, part_of(limits.down, part.down));
    settings.set_int(lt::settings_pack::upload_rate_limit, part_of(limits.up, part.up));
    session.apply_settings(std::move(settings));
}

void limit_torrent(const lt::torrent_handle& torrent, RateLimits limits, Fractions part) {
    unless_removed([&] {
        torrent.set_download_limit(part_of(limits.down, part.down));
        torrent.set_upload_limit(part_of(limits.up, part.up));
    });
}

}  // namespace

/// The plugin of the main session. Belongs to its network thread.
class StripeSessions::Registry : public lt::plugin, public std::enable_shared_from_this<Registry> {
  public:
    explicit Registry(std::shared_ptr<const StripeContext> context) : context_(std::move(context)) {}

    lt::feature_flags_t implemented_features() override { return tick_feature; }

    std::shared_ptr<lt::torrent_plugin> new_torrent(const lt::torrent_handle& torrent,
                                                    lt::client_data_t) override {
        if (const auto info = torrent.torrent_file(); info && max_stripes(*info) < 2) return nullptr;
        return std::make_shared<StripedTorrent>(
            context_, torrent, [self = shared_from_this()](StripedTorrent& started) {
                self->torrents_[started.torrent()] = started.weak_from_this();
                self->used = true;
            });
    }

    void on_tick() override {
        for (const auto& torrent : torrents()) unless_removed([&] { torrent->supervise(); });
    }

    /// Returns those that have ever started stripes.
    std::vector<std::shared_ptr<StripedTorrent>> torrents() {
        std::erase_if(torrents_, [](const auto& entry) { return entry.second.expired(); });
        std::vector<std::shared_ptr<StripedTorrent>> alive;
        for (const auto& entry : torrents_) alive.push_back(entry.second.lock());
        return alive;
    }

    std::atomic<bool> used = false;  ///< for any thread

  private:
    const std::shared_ptr<const StripeContext> context_;
    std::map<lt::torrent_handle, std::weak_ptr<StripedTorrent>> torrents_;
};

StripeSessions::StripeSessions(StripeContext context, FanOutOptions fan_out)
    : context_(std::make_shared<StripeContext>(std::move(context))), fan_out_(std::move(fan_out)) {
    std::random_device random;
    context_->host = std::uniform_int_distribution<std::int64_t>(1)(random);
}

StripeSessions::~StripeSessions() {
    if (context_->main) context_->main->close();
    for (const auto& link : context_->sessions) link->close();
    std::vector<lt::session_proxy> ending_in_parallel;
    for (const auto& one : sessions_) ending_in_parallel.push_back(one->session.abort());
    sessions_.clear();
}

void StripeSessions::start(std::vector<lt::session_params> params,
                           const std::shared_ptr<disk::DiskTimes>& times,
                           const std::function<void(lt::session&)>& add_plugins) {
    std::vector<std::shared_ptr<SessionLink>> links;
    for (lt::session_params& one : params) {
        links.push_back(std::make_shared<SessionLink>(disk::use_disk_io(one, times)));
        one.extensions.push_back(links.back());
    }
    std::vector<std::optional<lt::session>> started(params.size());
    parallel_for(params.size(), static_cast<std::size_t>(usable_cores()),
                 [&](std::size_t index, std::size_t) {
                     started[index].emplace(start_session(std::move(params[index])));
                 });
    for (std::size_t index = 0; index < started.size(); ++index) {
        Session& added = *sessions_.emplace_back(
            new Session{std::make_unique<FanOut>(fan_out_), std::move(started[index]).value()});
        added.fan_out->attach(added.session);
        links[index]->open(added.session);
        context_->sessions.push_back(links[index]);
        add_plugins(added.session);
    }
}

void StripeSessions::attach(lt::session& main, std::shared_ptr<disk::Disk*> disk) {
    main_ = main;
    context_->main = std::make_shared<SessionLink>(std::move(disk));
    context_->main->open(main);
    registry_ = std::make_shared<Registry>(context_);
    main.add_extension(registry_);
}

void StripeSessions::count_payload() const {
    for (const auto& torrent : registry_->torrents()) torrent->count_payload();
}

std::vector<StripeView> StripeSessions::views() const {
    if (!registry_->used) return {};
    return on_network_thread(main_, [this] {
        count_payload();
        std::vector<StripeView> views;
        for (const auto& torrent : registry_->torrents()) {
            StripeView& view = views.emplace_back();
            view.whole = torrent->torrent();
            view.failed = torrent->failed_bytes();
            if (torrent->stripes() == nullptr) continue;
            view.has_peers = torrent->stripes()->has_peers();
            for (const lt::torrent_handle& stripe : torrent->stripes()->torrents()) {
                const Session& session = *sessions_[view.stripes.size() % sessions_.size()];
                view.stripes.push_back({stripe, session.session, session.fan_out.get()});
            }
        }
        return views;
    });
}

void StripeSessions::set_ip_filter(const lt::ip_filter& filter) {
    for (const auto& one : sessions_) one->session.set_ip_filter(filter);
}

void StripeSessions::step(RateLimits of_all,
                          const std::function<RateLimits(const lt::torrent_handle&)>& of_torrent) {
    const auto now = std::chrono::steady_clock::now();
    if (now < next_step_) return;
    next_step_ = now + std::chrono::milliseconds(100);
    std::vector<lt::alert*> unused;
    for (const auto& one : sessions_) one->session.pop_alerts(&unused);

    sample_traffic();

    const std::size_t count = sessions_.size();
    const auto share = [this](std::size_t session) {
        return Fractions{down_.share(session), up_.share(session)};
    };
    bool striping = false;
    for (const StripeView& view : views()) {
        striping = striping || view.has_peers;
        // The torrent's own limit is divided as that of the sessions in which it runs.
        Fractions total = share(count);
        for (std::size_t index = 0; index < view.stripes.size(); ++index) {
            total.down += share(index % count).down;
            total.up += share(index % count).up;
        }
        const auto part = [&](std::size_t session) {
            return Fractions{share(session).down / total.down, share(session).up / total.up};
        };
        const RateLimits limits = of_torrent(view.whole);
        limit_torrent(view.whole, limits, view.has_peers ? part(count) : Fractions());
        for (std::size_t index = 0; index < view.stripes.size(); ++index)
            limit_torrent(view.stripes[index].torrent, limits, part(index % count));
        for (const StripeView::Stripe& stripe : view.stripes)
            stripe.fan_out->set_priority(stripe.torrent.info_hashes(), limits.priority);
    }
    if (!std::exchange(was_limited_, of_all.any()) && !of_all.any()) return;
    limit_session(main_, of_all, striping ? share(count) : Fractions());
    // Unused sessions get equal parts that are not counted, for the moment between their start and the next
    // step.
    const double equal = 1 / static_cast<double>(count);
    for (std::size_t index = 0; index < count; ++index)
        limit_session(sessions_[index]->session, of_all, striping ? share(index) : Fractions{equal, equal});
}

void StripeSessions::sample_traffic() {
    std::vector<std::uint64_t> received;
    std::vector<std::uint64_t> sent;
    const auto add = [&](const SessionLink& link) {
        received.push_back(link.traffic().received);
        sent.push_back(link.traffic().sent);
    };
    for (const auto& link : context_->sessions) add(*link);
    add(*context_->main);
    down_.sample(received);
    up_.sample(sent);
}

}  // namespace shoal::client
