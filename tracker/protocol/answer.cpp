#include "tracker/protocol/answer.hpp"

#include <algorithm>

#include "common/net/zone_tag.hpp"
#include "tracker/protocol/compact_peers.hpp"

namespace shoal::tracker {
namespace {

void add_integer(std::string& out, std::uint64_t number) {
    out += 'i';
    out += std::to_string(number);
    out += 'e';
}

void add_string(std::string& out, std::string_view text) {
    out += std::to_string(text.size());
    out += ':';
    out += text;
}

void add_compact(std::string& out, const std::vector<PeerContact>& peers) {
    std::size_t with4 = 0;
    std::size_t with6 = 0;
    for (const PeerContact& peer : peers) {
        with4 += peer.port4 != 0 ? 1 : 0;
        with6 += peer.port6 != 0 ? 1 : 0;
    }
    out += "5:peers";
    out += std::to_string(6 * with4);
    out += ':';
    append_compact_peers<&PeerContact::ipv4, &PeerContact::port4>(out, peers, 6 * with4);
    if (with6 == 0) return;
    out += "6:peers6";
    out += std::to_string(18 * with6);
    out += ':';
    append_compact_peers<&PeerContact::ipv6, &PeerContact::port6>(out, peers, 18 * with6);
}

void add_dictionary(std::string& out, const PeerContact& peer, const IpAddress& address, std::uint16_t port,
                    bool with_id) {
    out += "d2:ip";
    add_string(out, address.to_string());
    if (with_id) {
        out += "7:peer id";
        add_string(out, peer.peer_id.view());
    }
    out += "4:port";
    add_integer(out, port);
    out += 'e';
}

void add_list(std::string& out, const std::vector<PeerContact>& peers, bool with_id) {
    out += "5:peersl";
    for (const PeerContact& peer : peers) {
        if (peer.port4 != 0) add_dictionary(out, peer, IpAddress::v4(peer.ipv4), peer.port4, with_id);
        if (peer.port6 != 0) add_dictionary(out, peer, IpAddress::v6(peer.ipv6), peer.port6, with_id);
    }
    out += 'e';
}

}  // namespace

void write_announce(const AnnounceAnswer& answer, const AnnounceRequest& request, std::string& out) {
    out.clear();
    out += "d8:complete";
    add_integer(out, answer.counts.complete);
    out += "10:downloaded";
    add_integer(out, answer.counts.downloaded);
    out += "11:downloaders";
    add_integer(out, answer.counts.downloaders);
    if (answer.external_ip) {
        out += "11:external ip";
        add_string(out, answer.external_ip->bytes());
    }
    out += "10:incomplete";
    add_integer(out, answer.counts.incomplete);
    out += "8:interval";
    add_integer(out, answer.interval);
    out += "12:min interval";
    add_integer(out, answer.min_interval);
    if (request.compact) {
        add_compact(out, answer.peers);
    } else {
        add_list(out, answer.peers, !request.no_peer_id);
    }
    if (!answer.tracker_id.empty()) {
        out += "10:tracker id";
        add_string(out, answer.tracker_id);
    }
    if (!answer.request.empty()) {
        out += "15:warning message";
        add_string(out, answer.request);
    } else if (!answer.site.empty()) {
        out += "15:warning message";
        add_string(out, std::string(zone_tag::kSiteMessage).append(answer.site));
    }
    out += 'e';
}

void write_report_interval(std::uint32_t interval, std::string& out) {
    out = "d8:interval";
    add_integer(out, interval);
    out += 'e';
}

void write_scrape(std::vector<std::pair<InfoHash, SwarmCounts>> entries, std::uint32_t min_request_interval,
                  std::string& out) {
    std::sort(entries.begin(), entries.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
    entries.erase(std::unique(entries.begin(), entries.end(),
                              [](const auto& a, const auto& b) { return a.first == b.first; }),
                  entries.end());
    out.clear();
    out += "d5:filesd";
    for (const auto& [info_hash, counts] : entries) {
        add_string(out, info_hash.view());
        out += "d8:complete";
        add_integer(out, counts.complete);
        out += "10:downloaded";
        add_integer(out, counts.downloaded);
        out += "11:downloaders";
        add_integer(out, counts.downloaders);
        out += "10:incomplete";
        add_integer(out, counts.incomplete);
        out += 'e';
    }
    out += "e5:flagsd20:min_request_interval";
    add_integer(out, min_request_interval);
    out += "ee";
}

void write_failure(const Failure& failure, std::string& out) {
    out.clear();
    out += "d14:failure reason";
    add_string(out, failure.reason);
    out += "8:retry in";
    if (failure.retry_in_minutes == 0) {
        add_string(out, "never");
    } else {
        add_integer(out, failure.retry_in_minutes);
    }
    out += 'e';
}

}  // namespace shoal::tracker
