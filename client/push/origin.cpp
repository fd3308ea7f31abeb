#include "client/push/origin.hpp"

#include <algorithm>
#include <utility>

#include "client/push/introductions.hpp"
#include "client/push/source_tree.hpp"

namespace shoal::client::push {
namespace {

std::vector<IpNetwork> addresses_to_exempt(const std::vector<InterfaceAddress>& interfaces,
                                           const std::vector<IpNetwork>& allowed) {
    const std::vector<Endpoint> all{{IpAddress::v4({}), 0}, {IpAddress::v6({}), 0}};
    std::vector<IpNetwork> exempt;
    if (rank_addresses(all, interfaces, {{}, {}, allowed}).empty())
        for (const Endpoint& own : rank_addresses(all, interfaces, {}))
            exempt.push_back(
                *IpNetwork::parse(own.address.to_string() + (own.address.is_v6() ? "/128" : "/32")));
    return exempt;
}

SessionProfile origin_profile(const PushOptions& options, const Setup& setup, bool exempt) {
    SessionProfile profile = closed_profile(options.network, setup.key);
    profile.membership = [&setup] { return push_membership(setup.network, setup.key); };
    profile.origin = true;
    if (exempt) profile.peers_from.clear();  // the hosts' addresses in other networks are unknown
    // This machine may be one of the hosts, which needs the port of --port.
    for (Endpoint& endpoint : profile.listen) endpoint.port = 0;
    if (!options.listen.empty()) profile.listen = options.listen;
    return profile;
}

constexpr int kMaxRechecks = 2;

}  // namespace

Origin::Origin(const PushOptions& options, Job& job, const WakeEvent& wake)
    : options_(options),
      wake_(wake),
      exempt_(addresses_to_exempt(interfaces_, options.network.peers_from)),
      setup_{options.directory,
             options.create.name,
             random_key(),
             identify_source(options.create.content),
             options.network,
             {},
             options.timeout.count(),
             options.dry_run,
             options.keep_old,
             options.sync,
             replacement_rules(options),
             options.hosts.size()},
      profile_(origin_profile(options, setup_, !exempt_.empty())),
      seeder_({.profile = profile_, .max_rechecks = kMaxRechecks}, *this),
      content_(options, job.facts, wake) {
    for (const InterfaceAddress& own : interfaces_) setup_.origin_addresses.push_back(own.address);
    setup_.network.peers_from.insert(setup_.network.peers_from.end(), exempt_.begin(), exempt_.end());
    if (!exempt_.empty())
        job.warn()(
            "this machine has no address in the networks of --peers-from, so they apply only between the "
            "hosts");
    setup_message_ = shared_bytes(encode_request(setup_));
}

const SharedBytes& Origin::content_without_draft() {
    if (!content_.has_draft()) return content_.message();
    content_.finish_hashing();
    if (unserved_) without_draft_ = shared_bytes(encode_request(Content{unserved_->manifest}));
    serve(unserved_);
    return without_draft_;
}

std::vector<std::string> Origin::step(std::chrono::milliseconds timeout, int wake_fd) {
    // These two act only the first time, while the first hosts log in.
    if (!options_.dry_run) seeder_.swarm();
    content_.start();
    seeder_.step(timeout, wake_fd);
    wake_.take();
    SourceContent::Results results = content_.take_results();
    serve(results.draft);
    if (results.seed && !options_.dry_run && results.seed->facts.bytes > 0) {
        unserved_ = std::move(results.seed);
        if (content_.has_draft())
            seeder_.resolve_draft(torrents_.front(), unserved_->manifest);
        else if (content_.has_changes())
            serve(unserved_);
    }
    warnings_.insert(warnings_.end(), results.warnings.begin(), results.warnings.end());
    return std::exchange(warnings_, {});
}

void Origin::serve(std::optional<Seed>& seed) {
    if (!seed) return;
    torrents_.push_back(seeder_.add(*std::exchange(seed, std::nullopt)));
    // A session opens a third of its connections itself.
    seeder_.swarm().limit_peers(torrents_.back(), 3 * Introductions::kOriginNeighbours);
}

void Origin::on_event(const Event& event) {
    if (!options_.listen.empty()) require_listeners(event, profile_);
    if (const auto* listening = std::get_if<Listening>(&event)) {
        // use_tls() reopens the ports, whose numbers may change.
        std::erase_if(listening_,
                      [&](const Endpoint& old) { return old.address == listening->endpoint.address; });
        listening_.push_back(listening->endpoint);
    }
    if (std::holds_alternative<ContentChecked>(event)) ++checked_torrents_;
}

void Origin::on_rechecked(const Seed&, const std::string& change) {
    resumed_ = true;
    warnings_.push_back(change + ": the source was rechecked, and its content is the same");
}

void Origin::use_tls(bool tls) {
    if (std::exchange(setup_.network.tls, tls) != tls) setup_message_ = shared_bytes(encode_request(setup_));
}

void Origin::dial(const std::vector<Endpoint>& peers) {
    if (rechecking()) return;
    undialled_.insert(undialled_.end(), peers.begin(), peers.end());
    if (undialled_.empty() || checked_torrents_ < torrents_.size()) return;
    for (const TorrentId torrent : torrents_) seeder_.swarm().dial(torrent, undialled_);
    undialled_.clear();
}

std::vector<Endpoint> Origin::addresses_for(const Ready& host) {
    if (torrents_.empty()) serve(unserved_);
    AddressHints hints{host.ssh_client, {}, profile_.peers_from};
    for (const Endpoint& endpoint : host.addresses) hints.remote.push_back(endpoint.address);
    return rank_addresses(listening_, interfaces_, hints);
}

}  // namespace shoal::client::push
