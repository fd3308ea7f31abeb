#include "client/daemon/torrents/torrent_sources.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "client/metainfo/magnet.hpp"
#include "common/net/url.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/text.hpp"
#include "manifest/edit.hpp"
#include "manifest/manifest.hpp"
#include "manifest/path_rules.hpp"

namespace shoal::daemon {
namespace {

/// Other programs write URLs with spaces, which work but which edit_manifest() refuses unless they are
/// escaped.
std::vector<std::string> valid_urls(const std::vector<std::string>& texts) {
    std::vector<std::string> urls;
    for (const std::string& text : texts) {
        std::string url;
        for (const char c : trimmed(text))
            url += static_cast<unsigned char>(c) <= ' ' ? percent_encoded({&c, 1}) : std::string(1, c);
        const auto parts = split_url(url);
        if (!parts || parts->scheme.empty() || parts->scheme == "s3" || parts->rest.empty()) continue;
        if (manifest::is_utf8(url)) urls.push_back(url);
    }
    return urls;
}

/// Returns the URLs that are not in `seen`, and adds them to it.
std::vector<std::string> unseen_urls(const std::vector<std::string>& urls, std::set<std::string>& seen) {
    std::vector<std::string> unseen;
    for (const std::string& url : urls)
        if (seen.insert(url).second) unseen.push_back(url);
    return unseen;
}

}  // namespace

TorrentSources TorrentSources::read(const std::string& manifest, const std::string& magnet) {
    TorrentSources sources;
    if (!manifest.empty()) {
        const manifest::Manifest parsed = manifest::parse_manifest(manifest, "torrent");
        sources = {parsed.trackers, parsed.web_seeds, parsed.is_private};
    } else if (!magnet.empty()) {
        const client::Magnet link = client::parse_magnet(magnet);
        for (const std::string& url : link.trackers) sources.trackers.push_back({url});
        sources.web_seeds = link.web_seeds;
    }
    for (auto& tier : sources.trackers) tier = valid_urls(tier);
    std::erase_if(sources.trackers, [](const auto& tier) { return tier.empty(); });
    sources.web_seeds = valid_urls(sources.web_seeds);
    return sources;
}

std::vector<std::string> TorrentSources::tracker_urls() const {
    std::vector<std::string> urls;
    for (const auto& tier : trackers) urls.insert(urls.end(), tier.begin(), tier.end());
    return urls;
}

TorrentSources TorrentSources::without(const TorrentSources& other) const {
    TorrentSources rest;
    std::set<std::string> seen(other.web_seeds.begin(), other.web_seeds.end());
    rest.web_seeds = unseen_urls(web_seeds, seen);
    seen.clear();
    for (const auto& tier : other.trackers) seen.insert(tier.begin(), tier.end());
    for (const auto& tier : trackers)
        if (auto urls = unseen_urls(tier, seen); !urls.empty()) rest.trackers.push_back(std::move(urls));
    return rest;
}

TorrentSources TorrentSources::followed_by(const TorrentSources& other) const {
    TorrentSources both = *this;
    both.trackers.insert(both.trackers.end(), other.trackers.begin(), other.trackers.end());
    both.web_seeds.insert(both.web_seeds.end(), other.web_seeds.begin(), other.web_seeds.end());
    return both;
}

std::string TorrentSources::replace_in_manifest(const std::string& manifest) const {
    manifest::EditOptions edit;
    edit.trackers = trackers;
    edit.web_seeds = web_seeds;
    return manifest::edit_manifest(manifest, "torrent", edit);
}

std::string TorrentSources::add_to_magnet(const std::string& magnet) const {
    std::string parameters;
    for (const std::string& url : tracker_urls()) parameters += "&tr=" + percent_encoded(url);
    for (const std::string& url : web_seeds) parameters += "&ws=" + percent_encoded(url);
    // Many programs expect the info-hash to remain the first parameter.
    std::string link(trimmed(magnet));
    return link.insert(std::min(link.find('&'), link.size()), parameters);
}

}  // namespace shoal::daemon
