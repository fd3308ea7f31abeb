#include "client/session/dormant/tracker_exchange.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <libtorrent/bdecode.hpp>
#include <limits>

#include "client/metainfo/tracker_words.hpp"
#include "common/text/percent_encoding.hpp"

namespace shoal::client {
namespace {

constexpr const char* word_of(AnnounceEvent event) {
    switch (event) {
        case AnnounceEvent::kStarted:
            return "&event=started";
        case AnnounceEvent::kStopped:
            return "&event=stopped";
        case AnnounceEvent::kNone:
            break;
    }
    return "";
}

int count_of(const lt::bdecode_node& answer, const char* name) {
    constexpr std::int64_t kMost = std::numeric_limits<int>::max();
    return static_cast<int>(std::clamp<std::int64_t>(answer.dict_find_int_value(name, -1), -1, kMost));
}

std::string_view text_of(const InfoHash& hash) {
    return {hash.data(), hash.size()};
}

}  // namespace

std::string announce_url(const std::string& tracker, const Announcing& self, const SeedAnnounce& announce) {
    return fmt::format(
        "{}{}info_hash={}&peer_id={}&port={}&uploaded={}&downloaded={}&left={}&compact=1&numwant=0"
        "&key={:08X}{}",
        tracker, tracker.contains('?') ? '&' : '?', percent_encoded(text_of(announce.info_hash)),
        percent_encoded(self.peer_id), self.port, announce.uploaded, announce.downloaded, announce.left,
        self.key, word_of(announce.event));
}

TrackerAnswer parse_tracker_answer(std::string_view body) {
    TrackerAnswer parsed;
    lt::error_code error;
    const lt::bdecode_node answer =
        lt::bdecode({body.data(), static_cast<std::ptrdiff_t>(body.size())}, error);
    if (error || answer.type() != lt::bdecode_node::dict_t) {
        parsed.why = kNoAnnounceThere;
        return parsed;
    }
    parsed.why = std::string(answer.dict_find_string_value("failure reason"));
    parsed.interval = std::max<std::int64_t>(
        {answer.dict_find_int_value("interval"), answer.dict_find_int_value("min interval"), 0});
    parsed.seeds = count_of(answer, "complete");
    parsed.leechers = count_of(answer, "incomplete");
    parsed.downloads = count_of(answer, "downloaded");
    return parsed;
}

std::string scrape_url(const std::string& tracker, const std::vector<InfoHash>& hashes) {
    constexpr std::string_view kAnnounce = "announce";
    const auto name = tracker.rfind('/') + 1;
    if (tracker.compare(name, kAnnounce.size(), kAnnounce) != 0) return {};
    std::string url = tracker.substr(0, name) + "scrape" + tracker.substr(name + kAnnounce.size());
    char before = url.contains('?') ? '&' : '?';
    for (const InfoHash& hash : hashes) {
        url += before + ("info_hash=" + percent_encoded(text_of(hash)));
        before = '&';
    }
    return url;
}

std::vector<std::size_t> find_wanted(std::string_view scrape, const std::vector<InfoHash>& hashes) {
    std::vector<std::size_t> wanted;
    lt::error_code error;
    const lt::bdecode_node answer =
        lt::bdecode({scrape.data(), static_cast<std::ptrdiff_t>(scrape.size())}, error);
    if (error || answer.type() != lt::bdecode_node::dict_t) return wanted;
    const lt::bdecode_node files = answer.dict_find_dict("files");
    for (std::size_t i = 0; files && i < hashes.size(); ++i) {
        const lt::bdecode_node counts = files.dict_find_dict({hashes[i].data(), hashes[i].size()});
        if (counts && counts.dict_find_int_value("incomplete") > 0) wanted.push_back(i);
    }
    return wanted;
}

}  // namespace shoal::client
