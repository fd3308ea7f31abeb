#include "client/session/stripes/stripe_set.hpp"

#include <algorithm>
#include <libtorrent/add_torrent_params.hpp>
#include <libtorrent/bdecode.hpp>
#include <libtorrent/entry.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <libtorrent/torrent_flags.hpp>
#include <libtorrent/torrent_status.hpp>
#include <optional>
#include <string>

#include "client/session/internals/dial_now.hpp"
#include "client/session/internals/payload_totals.hpp"
#include "client/session/stripes/stripe_layout.hpp"
#include "client/session/wire/streamed.hpp"
#include "client/session/wire/wire.hpp"

namespace shoal::client {

void StripeTotals::move_payload_to(const lt::torrent_handle& whole) {
    internals::add_payload(whole, downloaded.exchange(0), uploaded.exchange(0));
}

/// A stripe in its own session. It reports to the set by posting to the main session.
class StripeSet::Plugin : public lt::torrent_plugin, public std::enable_shared_from_this<Plugin> {
  public:
    Plugin(StripeSet& set, int index, std::shared_ptr<StripeTotals> totals)
        : set_(set.weak_from_this()),
          context_(set.context_),
          content_(set.content_),
          stripe_{index, set.count()},
          totals_(std::move(totals)) {}

    void add(lt::session_handle& session, disk::Disk& disk, lt::add_torrent_params params) {
        const std::shared_ptr<lt::torrent_info> manifest = params.ti =
            stripe_manifest(content_->info(), stripe_);
        params.have_pieces.resize(manifest->num_pieces());
        for (const lt::piece_index_t piece : manifest->piece_range())
            if (content_->verified(stripe_.to_whole(piece))) params.have_pieces.set_bit(piece);
        params.extensions.emplace_back([self = shared_from_this()](const auto&, auto) { return self; });
        disk.expect_stripe(manifest->info_hashes().v1, content_, stripe_);
        context_->share_checksums(content_->info().info_hashes(), manifest->info_hashes(), stripe_.index,
                                  stripe_.count);
        lt::error_code error;
        torrent_ = session.add_torrent(std::move(params), error);
        if (error) return content_->fail();
        context_->certify(torrent_, *manifest);
    }
    void remove(lt::session_handle& session) const {
        if (torrent_.is_valid()) session.remove_torrent(torrent_);
    }
    void connect(const lt::tcp::endpoint& peer) const {
        torrent_.connect_peer(peer);
        DialNow::dial(torrent_);
    }
    void adopt(lt::piece_index_t piece) const {
        if (ready_) adopt_piece(torrent_, *content_, stripe_, piece);
    }
    void set_priority(lt::piece_index_t piece, lt::download_priority_t priority) const {
        torrent_.piece_priority(piece, priority);
    }
    void adopt_all() const {
        if (ready_) adopt_all_pieces(torrent_, *content_, stripe_);
    }

    void on_state(lt::torrent_status::state_t state) override {
        if (state == lt::torrent_status::checking_resume_data || state == lt::torrent_status::checking_files)
            return;
        ready_ = true;
        report([torrent = torrent_, index = stripe_.index, state](StripeSet& set) {
            Stripe& stripe = set.stripes_[static_cast<std::size_t>(index)];
            stripe.complete = state != lt::torrent_status::downloading;
            if (std::exchange(stripe.torrent, torrent) == torrent || ++set.ready_ < set.count()) return;
            set.update_priorities();
            set.changed_();
        });
    }
    void on_piece_pass(lt::piece_index_t piece) override {
        if (!ready_) return;
        report([piece = stripe_.to_whole(piece), totals = totals_](StripeSet& set) {
            totals->move_payload_to(set.whole_);  // the last piece causes an announce
            adopt_piece(set.whole_, *set.content_, {}, piece);
        });
    }
    void on_piece_failed(lt::piece_index_t piece) override {
        totals_->failed += static_cast<std::uint64_t>(content_->info().piece_size(stripe_.to_whole(piece)));
    }
    std::shared_ptr<lt::peer_plugin> new_connection(const lt::peer_connection_handle& connection) override {
        return std::make_shared<Peer>(connection.remote().address(), shared_from_this());
    }

  private:
    class Peer : public lt::peer_plugin {
      public:
        Peer(lt::address address, std::shared_ptr<Plugin> stripe)
            : address_(std::move(address)), stripe_(std::move(stripe)) {}

        void add_handshake(lt::entry& handshake) override {
            handshake[std::string(wire::kStripeHostKey)] = stripe_->context_->host;
        }
        bool on_extension_handshake(const lt::bdecode_node& handshake) override {
            if (host_) return true;
            host_.emplace(address_, handshake.dict_find_int_value(std::string(wire::kStripeHostKey)));
            count(1);
            return true;
        }
        void on_disconnect(const lt::error_code&) override {
            if (host_) count(-1);
            host_.reset();
        }
        bool on_piece(const lt::peer_request& block, lt::span<const char>) override {
            stripe_->totals_->downloaded += block.length;
            return false;
        }
        void sent_payload(int bytes) override { stripe_->totals_->uploaded += bytes; }

      private:
        void count(int change) const {
            stripe_->report([index = stripe_->stripe_.index, host = *host_, change](StripeSet& set) {
                set.count_connection(index, host, change);
            });
        }

        lt::address address_;
        std::shared_ptr<Plugin> stripe_;
        std::optional<StripeHost> host_;
    };

    void report(std::function<void(StripeSet&)> event) const {
        context_->main->post([set = set_, event = std::move(event)](auto&, auto&) {
            if (const auto alive = set.lock()) event(*alive);
        });
    }

    const std::weak_ptr<StripeSet> set_;
    const std::shared_ptr<const StripeContext> context_;
    const std::shared_ptr<disk::SharedContent> content_;
    const disk::Stripe stripe_;
    const std::shared_ptr<StripeTotals> totals_;
    lt::torrent_handle torrent_;
    bool ready_ = false;
};

StripeSet::StripeSet(std::shared_ptr<const StripeContext> context, lt::torrent_handle whole, int count,
                     std::function<void()> changed)
    : context_(std::move(context)),
      whole_(std::move(whole)),
      changed_(std::move(changed)),
      stripes_(static_cast<std::size_t>(count)) {}

StripeSet::~StripeSet() {
    if (!content_) return;
    content_->close();
    for (int index = 0; const Stripe& stripe : stripes_)
        context_->session_of(index++).post(
            [plugin = stripe.plugin](lt::session_handle& session, auto&) { plugin->remove(session); });
}

void StripeSet::start(std::shared_ptr<StripeTotals> totals) {
    context_->main->post(
        [whole = whole_, set = weak_from_this(), totals = std::move(totals)](auto&, disk::Disk& disk) {
            disk.share(whole, [set, totals](std::shared_ptr<disk::SharedContent> content) {
                const auto self = set.lock();
                if (!self) return;
                self->refused_ = content == nullptr;
                self->content_ = std::move(content);
                if (!self->refused_) self->add_stripes(totals);
            });
        });
}

void StripeSet::add_stripes(const std::shared_ptr<StripeTotals>& totals) {
    if (is_streamed(content_->info()))
        priorities_.assign(static_cast<std::size_t>(content_->info().num_pieces()), lt::default_priority);
    lt::add_torrent_params params;
    params.save_path = "/";  // the disk uses the storage of the whole torrent instead
    params.flags = lt::torrent_flags::apply_ip_filter | lt::torrent_flags::duplicate_is_error |
                   (whole_.flags() & lt::torrent_flags::disable_pex);
    // A stripe is to follow every connection that the whole torrent has made or accepted, and the whole
    // torrent makes new ones as its own are closed.
    params.max_connections = whole_.max_connections();
    if (params.max_connections < 2 * context_->usual_connections &&
        params.max_connections >= context_->usual_connections)
        params.max_connections *= 3;
    const auto share = [this](int limit) { return limit > 0 ? std::max(1, limit / count()) : 0; };
    params.download_limit = share(whole_.download_limit());
    params.upload_limit = share(whole_.upload_limit());
    for (int index = 0; Stripe & stripe : stripes_) {
        stripe.plugin = std::make_shared<Plugin>(*this, index, totals);
        context_->session_of(index++).post(
            [plugin = stripe.plugin, params](lt::session_handle& session, disk::Disk& disk) {
                plugin->add(session, disk, params);
            });
    }
}

std::vector<lt::torrent_handle> StripeSet::torrents() const {
    std::vector<lt::torrent_handle> torrents;
    if (!ready()) return torrents;
    for (const Stripe& stripe : stripes_) torrents.push_back(stripe.torrent);
    return torrents;
}

void StripeSet::connect(const lt::address& address, const std::vector<std::uint16_t>& ports) {
    for (int index = 0; const Stripe& stripe : stripes_) {
        const lt::tcp::endpoint peer(address, ports[static_cast<std::size_t>(index)]);
        context_->session_of(index++).post(
            [plugin = stripe.plugin, peer](auto&, auto&) { plugin->connect(peer); });
    }
}

void StripeSet::count_connection(int stripe, const StripeHost& host, int change) {
    std::vector<int>& counts = connections_.try_emplace(host, stripes_.size()).first->second;
    counts[static_cast<std::size_t>(stripe)] += change;
    if (std::all_of(counts.begin(), counts.end(), [](int count) { return count == 0; }))
        connections_.erase(host);
    if (change > 0) changed_();
}

bool StripeSet::covers(const StripeHost& host, bool host_is_complete) const {
    const auto found = connections_.find(host);
    if (found == connections_.end()) return false;
    for (std::size_t index = 0; index < stripes_.size(); ++index)
        if (found->second[index] == 0 && !(stripes_[index].complete && host_is_complete)) return false;
    return true;
}

void StripeSet::verified(lt::piece_index_t piece) {
    if (!content_) return;
    const int index = static_cast<int>(piece) % count();
    const lt::piece_index_t in_stripe(static_cast<int>(piece) / count());
    context_->session_of(index).post([plugin = stripes_[static_cast<std::size_t>(index)].plugin, in_stripe](
                                         auto&, auto&) { plugin->adopt(in_stripe); });
    update_priorities();
}

void StripeSet::update_priorities() {
    if (priorities_.empty() || !ready()) return;
    const auto before = std::exchange(priorities_, whole_.get_piece_priorities());
    for (std::size_t piece = 0; piece < std::min(before.size(), priorities_.size()); ++piece) {
        if (priorities_[piece] == before[piece]) continue;
        const std::size_t index = piece % stripes_.size();
        const lt::piece_index_t in_stripe(static_cast<int>(piece / stripes_.size()));
        context_->session_of(static_cast<int>(index))
            .post([plugin = stripes_[index].plugin, in_stripe, priority = priorities_[piece]](auto&, auto&) {
                plugin->set_priority(in_stripe, priority);
            });
    }
}

void StripeSet::tick() {
    if (!content_) return;
    update_priorities();
    adopt_all_pieces(whole_, *content_, {});
    for (int index = 0; const Stripe& stripe : stripes_)
        context_->session_of(index++).post([plugin = stripe.plugin](auto&, auto&) { plugin->adopt_all(); });
}

}  // namespace shoal::client
