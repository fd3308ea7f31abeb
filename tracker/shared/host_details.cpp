#include "tracker/shared/host_details.hpp"

#include <cstdint>

#include "common/text/hex.hpp"
#include "tracker/shared/bytes.hpp"

namespace shoal::tracker::shared {

std::string host_details_bytes(std::span<const HostRecord> hosts) {
    Writer out;
    for (const HostRecord& host : hosts) {
        out.text_of([&](Writer& one) {
            for (const std::int64_t number :
                 {host.seen_at, host.interval, host.permille, host.rate, host.checked_at})
                one.number(static_cast<std::uint64_t>(number));
            one.text(host.digest);
        });
    }
    return out.take();
}

void add_host_details(std::string_view bytes, std::span<HostRecord> hosts) {
    Reader all(bytes);
    for (HostRecord& host : hosts) {
        Reader in(all.text());  // A later version may append fields.
        HostRecord read;
        bool valid = true;
        for (std::int64_t* number : {&read.seen_at, &read.interval, &read.permille, &read.rate}) {
            *number = static_cast<std::int64_t>(in.number<std::uint64_t>());
            valid &= *number >= 0;
        }
        if (!in.good() || !valid || read.seen_at != host.seen_at || read.interval > kMaxReportInterval ||
            read.permille > kWholeRelease)
            continue;
        host.interval = read.interval;
        host.permille = read.permille;
        host.rate = read.rate;
        // Version 0.4.0 does not write these two.
        const auto checked_at = static_cast<std::int64_t>(in.number<std::uint64_t>());
        const std::string_view digest = in.text();
        if (!in.good() || checked_at < 0 || (!digest.empty() && !from_hex<kReleaseDigestBytes>(digest)))
            continue;
        host.checked_at = checked_at;
        host.digest = digest;
    }
}

}  // namespace shoal::tracker::shared
