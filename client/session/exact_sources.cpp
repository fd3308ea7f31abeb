#include "client/session/exact_sources.hpp"

#include <algorithm>
#include <chrono>
#include <libtorrent/announce_entry.hpp>
#include <libtorrent/torrent_info.hpp>
#include <utility>
#include <vector>

#include "client/metainfo/magnet.hpp"
#include "client/metainfo/magnet_parameters.hpp"
#include "client/session/torrent/torrent_control.hpp"
#include "client/session/torrent/torrent_params.hpp"
#include "client/swarm/network_profile.hpp"
#include "client/webseed/address_guard.hpp"
#include "common/base/log.hpp"
#include "common/fetch/http_request.hpp"
#include "common/text/percent_encoding.hpp"
#include "manifest/ceiling.hpp"

namespace shoal::client {
namespace {

/// Other networks use `xs=` too, with schemes of their own.
std::vector<std::string> exact_source_urls(const std::string& link) {
    std::vector<std::string> urls;
    for (const auto& [name, raw] : magnet_parameters(link))
        if (const auto url = percent_decoded(raw); name == "xs" && url && fetch::is_http(*url))
            urls.push_back(*url);
    return urls;
}

std::string download_manifest(const std::string& url, const webseed::Rules& rules,
                              const std::stop_token& stop) {
    fetch::HttpRequest request;
    request.url = url;
    request.route = fetch::Route::kDirect;
    request.compressed = true;
    request.timeout = std::chrono::minutes(5);
    webseed::AddressGuard guard(rules, url);
    std::string body;
    fetch::HttpSink sink;
    sink.stopped = [&] { return stop.stop_requested(); };
    sink.may_connect = [&](const IpAddress& address) { return guard.allows(address); };
    sink.head = [&](const fetch::HttpHead& head) {
        if (head.status != 200) throw Error(ExitCode::kFailed, url, "returned HTTP " + head.reason);
        return true;
    };
    // The URL may be that of the content. A manifest is a dictionary (BEP 3).
    sink.body = [&](std::string_view bytes) {
        body += bytes;
        return body.empty() || (body.front() == 'd' && body.size() <= manifest::kMaxManifestBytes);
    };
    try {
        fetch::send(request, sink);
    } catch (const fetch::TransferError&) {
        if (guard.refusal().empty()) throw;
        throw Error(ExitCode::kFailed, url, "is blocked: " + guard.refusal());
    }
    return body;
}

}  // namespace

struct ExactSources::Fetched {
    manifest::Manifest manifest;
    std::shared_ptr<const lt::torrent_info> info;
};

ExactSources::ExactSources(const SessionProfile& profile, const WakeEvent& wake)
    : rules_{profile.peers_from, !network_profile(profile.network).trusts_manifests}, wake_(wake) {}

ExactSources::~ExactSources() {
    for (auto& [torrent, link] : links_) link.stop.request_stop();
}

std::shared_ptr<ExactSources::Fetched> ExactSources::fetch(const std::string& link,
                                                           const webseed::Rules& rules,
                                                           const std::stop_token& stop) {
    const Magnet magnet = parse_magnet(link);
    for (const std::string& url : exact_source_urls(link)) {
        if (stop.stop_requested()) break;
        try {
            TorrentSpec spec;
            spec.label = url;
            spec.manifest = download_manifest(url, rules, stop);
            manifest::Manifest parsed = manifest::parse_manifest(spec.manifest, url);
            if ((!magnet.info_hash_v1.empty() && magnet.info_hash_v1 != parsed.info_hash_v1) ||
                (!magnet.info_hash_v2.empty() && magnet.info_hash_v2 != parsed.info_hash_v2))
                throw Error(ExitCode::kBadTorrent, url, "does not match the link's info-hash");
            return std::make_shared<Fetched>(Fetched{std::move(parsed), torrent_params(spec).ti});
        } catch (const std::exception& failure) {
            if (stop.stop_requested()) break;
            log::warning("cannot use a magnet link's xs, so the metadata must come from a peer",
                         {{"why", failure.what()}});
        }
    }
    return nullptr;
}

void ExactSources::add(TorrentId torrent, const std::string& link) {
    if (!exact_source_urls(link).empty()) links_.emplace(torrent, Link{link});
}

void ExactSources::start(TorrentId torrent) {
    const auto found = links_.find(torrent);
    if (found == links_.end() || found->second.result.valid()) return;
    Link& link = found->second;
    const auto task = std::make_shared<std::packaged_task<std::shared_ptr<Fetched>()>>(
        [this, text = link.text, stop = link.stop.get_token()] { return fetch(text, rules_, stop); });
    link.result = task->get_future();
    pool_.add([this, task] {
        (*task)();
        wake_.signal();
    });
}

void ExactSources::remove(TorrentId torrent) {
    if (const auto removed = links_.extract(torrent)) removed.mapped().stop.request_stop();
}

void ExactSources::apply(const std::function<lt::torrent_handle(TorrentId)>& handle_of, TrackerUrls& urls) {
    for (auto& [torrent, link] : links_) {
        if (!link.result.valid() ||
            link.result.wait_for(std::chrono::seconds(0)) != std::future_status::ready)
            continue;
        const std::shared_ptr<Fetched> fetched = link.result.get();
        if (!fetched) continue;
        const lt::torrent_handle handle = handle_of(torrent);
        const auto trackers = urls.with_keys(announce_entries(fetched->manifest.trackers));
        // BEP 27: the peers of two private trackers must not meet.
        if (fetched->manifest.is_private && !trackers.empty()) handle.replace_trackers({});
        for (const lt::announce_entry& tracker : trackers) handle.add_tracker(tracker);
        for (const std::string& url : fetched->manifest.web_seeds) handle.add_url_seed(url);
        handle.set_metadata(fetched->info->info_section());
    }
}

}  // namespace shoal::client
