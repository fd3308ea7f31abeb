#include "client/receive/download/progress_sum.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/posix/live_lines.hpp"
#include "common/text/units.hpp"

namespace shoal::client {

ProgressSum::ProgressSum(std::size_t torrents, TimePoint now) : torrents_(torrents) {
    down_.add(now, 0);
    up_.add(now, 0);
}

void ProgressSum::replace(Part& before, const Part& now) {
    sum_.bytes += now.bytes - before.bytes;
    sum_.bytes_have += now.bytes_have - before.bytes_have;
    // A torrent that joins its swarm anew counts from 0 again, which takes nothing back.
    sum_.downloaded += now.downloaded - std::min(now.downloaded, before.downloaded);
    sum_.uploaded += now.uploaded - std::min(now.uploaded, before.uploaded);
    sum_.peers += now.peers - before.peers;
    sum_.done += now.done - before.done;
    before = now;
}

void ProgressSum::seen(const std::string& info_hash, const TorrentStatus& status) {
    Part& part = parts_[info_hash];
    replace(part,
            {status.bytes, status.bytes_have, status.downloaded, status.uploaded, status.peers, part.done});
}

void ProgressSum::done(const std::string& info_hash, const DownloadResult& result) {
    Part& part = parts_[info_hash];
    replace(part, {result.bytes, result.bytes, result.downloaded, part.uploaded, 0, 1});
}

void ProgressSum::left(const std::string& info_hash) {
    const auto found = parts_.find(info_hash);
    if (found == parts_.end()) return;
    sum_.peers -= found->second.peers;
    found->second.peers = 0;
}

std::string ProgressSum::line(TimePoint now) {
    constexpr int kBarWidth = 20;
    down_.add(now, sum_.downloaded);
    up_.add(now, sum_.uploaded);
    // Of torrents that have not begun nobody knows the size: their number tells how far it is.
    const bool by_bytes = parts_.size() == torrents_ && sum_.bytes > 0;
    const double share =
        std::min(1.0, by_bytes ? static_cast<double>(sum_.bytes_have) / static_cast<double>(sum_.bytes)
                               : static_cast<double>(sum_.done) / static_cast<double>(torrents_));
    std::string text = fmt::format("{} {:3.0f}%  {} of {} done  {}", progress_bar(share, kBarWidth),
                                   100 * share, sum_.done, torrents_, format_rate(down_.rate()));
    if (up_.rate() >= 1) text += "  up " + format_rate(up_.rate());
    // The connections of small blobs come and go between two looks: "0 peers" would deny what arrives.
    if (sum_.peers > 0 || down_.rate() < 1)
        text += "  " + count_of(static_cast<std::size_t>(sum_.peers), "peer");
    return text;
}

}  // namespace shoal::client
