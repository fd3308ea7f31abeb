#include "client/daemon/rpc/torrent_lists.hpp"

#include <map>
#include <nlohmann/json.hpp>

#include "common/net/url.hpp"

namespace shoal::daemon {
namespace {

using nlohmann::json;

/// The peer's key in `peersFrom`.
std::string source_of(const PeerView& peer) {
    if (peer.incoming) return "fromIncoming";
    if (peer.from_tracker) return "fromTracker";
    if (peer.from_dht) return "fromDht";
    if (peer.from_pex) return "fromPex";
    if (peer.from_lsd) return "fromLpd";
    return peer.from_resume_data ? "fromCache" : "fromLtep";
}

/// Letters as Transmission documents them (docs/Peer-Status-Text.md).
std::string flags(const PeerView& peer) {
    std::string text;
    if (peer.utp) text += 'T';
    if (peer.rate_down > 0)
        text += 'D';
    else if (peer.we_are_interested)
        text += 'd';
    if (peer.rate_up > 0)
        text += 'U';
    else if (peer.peer_is_interested)
        text += 'u';
    if (!peer.peer_chokes && !peer.we_are_interested) text += 'K';
    if (!peer.we_choke && !peer.peer_is_interested) text += '?';
    if (peer.encrypted) text += 'E';
    if (source_of(peer) == "fromDht") text += 'H';
    if (source_of(peer) == "fromPex") text += 'X';
    if (peer.incoming) text += 'I';
    return text;
}

json peer_json(const PeerView& peer) {
    return {{"address", peer.endpoint.address.to_string()},
            {"clientName", peer.client},
            {"clientIsChoked", peer.peer_chokes},
            {"clientIsInterested", peer.we_are_interested},
            {"flagStr", flags(peer)},
            {"isDownloadingFrom", peer.rate_down > 0},
            {"isEncrypted", peer.encrypted},
            {"isIncoming", peer.incoming},
            {"isUploadingTo", peer.rate_up > 0},
            {"isUTP", peer.utp},
            {"peerIsChoked", peer.we_choke},
            {"peerIsInterested", peer.peer_is_interested},
            {"port", peer.endpoint.port},
            {"progress", peer.progress},
            {"rateToClient", peer.rate_down},
            {"rateToPeer", peer.rate_up}};
}

/// "http://host:6969/announce/key" -> "http://host:6969"; what lies behind may be a secret key.
std::string host_of(const std::string& url) {
    const auto parts = split_url(url);
    return parts ? std::string(parts->server) : url;
}

/// "http://tracker.example:6969/announce" -> "tracker.example"
std::string site_of(const std::string& url) {
    const auto parts = split_url(url);
    std::string site(parts ? parts->authority : url);
    const auto port = site.rfind(':');
    if (port != std::string::npos && site.back() != ']') site.resize(port);
    return site;
}

/// By convention of BEP 48; empty where the announce URL does not follow it.
std::string scrape_url(const std::string& announce) {
    const auto slash = announce.rfind('/');
    if (slash == std::string::npos || announce.compare(slash + 1, 8, "announce") != 0) return {};
    return announce.substr(0, slash + 1) + "scrape" + announce.substr(slash + 9);
}

json tracker_json(const TrackerView& tracker) {
    return {{"announce", tracker.announce},
            {"scrape", scrape_url(tracker.announce)},
            {"sitename", site_of(tracker.announce)},
            {"tier", tracker.tier}};
}

json tracker_stat_json(const TrackerView& tracker) {
    const bool known = tracker.seeds >= 0 || tracker.leechers >= 0;
    json stats{{"announceState", static_cast<int>(tracker.state)},
               {"downloadCount", tracker.downloads},
               {"hasAnnounced", tracker.has_announced},
               {"hasScraped", known},
               {"host", host_of(tracker.announce)},
               {"isBackup", false},
               {"lastAnnouncePeerCount", tracker.last_peers},
               {"lastAnnounceResult", tracker.answer},
               {"lastAnnounceStartTime", tracker.started_at},
               {"lastAnnounceSucceeded", tracker.succeeded},
               {"lastAnnounceTime", tracker.last_at},
               {"lastAnnounceTimedOut", false},
               {"lastScrapeResult", ""},
               {"lastScrapeStartTime", 0},
               {"lastScrapeSucceeded", known},
               // The announce brings the counts, so its time is theirs.
               {"lastScrapeTime", known ? tracker.last_at : 0},
               {"lastScrapeTimedOut", false},
               {"leecherCount", tracker.leechers},
               {"nextAnnounceTime", tracker.next_at},
               {"nextScrapeTime", 0},
               {"scrapeState", 0},
               {"seederCount", tracker.seeds}};
    stats.update(tracker_json(tracker));
    return stats;
}

}  // namespace

json peers_json(const std::vector<PeerView>& peers) {
    json list = json::array();
    for (const PeerView& peer : peers) list.push_back(peer_json(peer));
    return list;
}

json peer_sources_json(const std::vector<PeerView>& peers) {
    std::map<std::string, int> counts;
    for (const char* key :
         {"fromCache", "fromDht", "fromIncoming", "fromLpd", "fromLtep", "fromPex", "fromTracker"})
        counts[key] = 0;
    for (const PeerView& peer : peers) ++counts[source_of(peer)];
    return counts;
}

json trackers_json(const std::vector<TrackerView>& trackers, bool with_stats) {
    json list = json::array();
    for (const TrackerView& tracker : trackers) {
        list.push_back(with_stats ? tracker_stat_json(tracker) : tracker_json(tracker));
        list.back()["id"] = list.size() - 1;
    }
    return list;
}

std::string tracker_list_text(const std::vector<TrackerView>& trackers) {
    std::string text;
    for (std::size_t i = 0; i < trackers.size(); ++i) {
        if (i > 0) text += trackers[i].tier != trackers[i - 1].tier ? "\n\n" : "\n";
        text += trackers[i].announce;
    }
    return text;
}

}  // namespace shoal::daemon
