#include "client/mirror/cache/remote_blob.hpp"

#include <algorithm>

namespace shoal::mirror {

sources::RemoteFile file_behind(std::string label, sources::SendGet send) {
    return {.label = std::move(label), .url = {}, .listed = true, .send = std::move(send)};
}

void RemoteBlob::download(std::uint64_t begin, std::uint64_t end, Counters& counters,
                          const hashing::ByteSink& sink, const sources::Stopped& stopped) const {
    constexpr std::uint64_t kMaxRange = std::uint64_t{16}
                                        << 30;  // the hub serves its largest files only in ranges
    const auto counted = [&](std::string_view bytes) {
        counters.upstream_bytes += bytes.size();
        if (bytes.size() > end - begin)
            throw Error(ExitCode::kMismatch, source, "the upstream sent more bytes than it announced");
        begin += bytes.size();
        sink(bytes);
        counters.upstream_limit.wait(bytes.size(), stopped);
    };
    while (begin < end)
        sources::download(file.value(), object.value_or(sources::Version{id.size, {}, {}}), offset + begin,
                          offset + std::min(end, begin + kMaxRange), counted, stopped);
}

}  // namespace shoal::mirror
