#include "client/push/source/origin.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "client/push/source/source_tree.hpp"
#include "client/push/source/stall_guard.hpp"
#include "client/swarm/host_zone.hpp"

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

SessionProfile origin_profile(const PushOptions& options, const std::string& key, bool exempt) {
    SessionProfile profile = closed_profile(options.network, key);
    profile.origin = true;
    profile.shares_link_with_source = options.copy != nullptr;
    if (exempt) profile.peers_from.clear();  // the hosts' addresses in other networks are unknown
    // This machine may be one of the hosts, which needs the port of --port.
    for (Endpoint& endpoint : profile.listen) endpoint.port = 0;
    if (!options.listen.empty()) profile.listen = options.listen;
    return profile;
}

}  // namespace

Origin::Origin(const PushOptions& options, Job& job, const WakeEvent& wake)
    : options_(options),
      wake_(wake),
      exempt_(addresses_to_exempt(interfaces_, options.network.peers_from)),
      setup_{options.directory,
             options.create.name,
             random_key(),
             options.source,
             options.network,
             {},
             options.timeout.count(),
             options.dry_run,
             options.keep_old,
             options.sync,
             replacement_rules(options),
             options.hosts.size()},
      zone_(find_zone(origin_profile(options, setup_.key, !exempt_.empty())).name),
      server_(options.create.content, origin_profile(options, setup_.key, !exempt_.empty()),
              !options.listen.empty(), wake),
      content_(options, job.facts, wake) {
    setup_.network.zone.clear();
    for (const InterfaceAddress& own : interfaces_) setup_.origin_addresses.push_back(own.address);
    setup_.network.peers_from.insert(setup_.network.peers_from.end(), exempt_.begin(), exempt_.end());
    if (!exempt_.empty())
        job.warn()(
            "this machine has no address in the networks of --peers-from, so they apply only between the "
            "hosts");
    setup_message_ = shared_bytes(encode_request(setup_));
}

SourceServer::News Origin::step(std::chrono::milliseconds timeout, int wake_fd) {
    // These two act only the first time, while the first hosts log in.
    server_.start(!options_.dry_run);
    content_.start();
    wake_.wait_for(timeout, wake_fd);
    wake_.take();
    SourceServer::News news = server_.take_news();
    throw_failure(news);
    SourceContent::Results results = content_.take_results();
    if (results.draft) samples_.use(*results.draft);
    if (results.draft && content_.was_pushed_before()) samples_.prepare_for_update(*results.draft);
    if (results.seed) samples_.use(*results.seed);
    samples_.step();
    serve(results.draft);
    if (results.seed && !options_.dry_run && results.seed->facts.bytes > 0) {
        unserved_ = std::move(results.seed);
        if (content_.has_draft())
            server_.resolve_draft(unserved_->manifest);
        else if (content_.has_changes())
            serve(unserved_);
    }
    news.warnings.insert(news.warnings.end(), results.warnings.begin(), results.warnings.end());

    const auto limit = std::min<std::chrono::milliseconds>(options_.timeout * 2 / 3, kStalledAfter);
    const auto now = Clock::now();
    if (now - std::exchange(last_step_, now) > limit / 2)
        running_since_ = now;  // the whole process was suspended
    // The download of a remote source has timeouts of its own.
    const bool stalled = !options_.copy && now - running_since_ >= limit &&
                         std::max(content_.stalled_for(now), server_.stalled_for(now)) >= limit;
    if (!std::exchange(stalled_, stalled) && stalled)
        news.warnings.push_back(stall_warning(options_.create.content, limit));
    return news;
}

void Origin::throw_failure(const SourceServer::News& news) const {
    if (news.wrong_piece && content_.is_hashed() && content_.used_cached_hashes())
        throw content_.stale_piece(*news.wrong_piece);
    if (news.change) throw content_.source_changed(*news.change);
    if (news.failure) std::rethrow_exception(news.failure);
    if (news.wrong_piece)
        throw content_.source_changed(fmt::format("piece {} no longer matches its hash", *news.wrong_piece));
}

void Origin::serve(std::optional<Seed>& seed) {
    if (!seed) return;
    serves_ = true;
    server_.serve(*std::exchange(seed, std::nullopt));
}

void Origin::dial(const std::vector<Endpoint>& peers) {
    if (!peers.empty()) server_.dial(peers);
}

std::vector<Endpoint> Origin::addresses_for(const Ready& host) {
    if (!serves_) serve(unserved_);
    AddressHints hints{
        host.ssh_client, {}, exempt_.empty() ? options_.network.peers_from : std::vector<IpNetwork>()};
    for (const Endpoint& endpoint : host.addresses) hints.remote.push_back(endpoint.address);
    return rank_addresses(server_.listening(), interfaces_, hints);
}

}  // namespace shoal::client::push
