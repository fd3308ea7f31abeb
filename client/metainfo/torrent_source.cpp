#include "client/metainfo/torrent_source.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <string_view>

#include "client/metainfo/magnet.hpp"
#include "common/base/error.hpp"
#include "common/net/url.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/printable.hpp"
#include "common/text/text.hpp"
#include "common/text/units.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {
namespace {

bool starts_with_any_case(std::string_view text, std::string_view lower_prefix) {
    return equal_ignoring_case(text.substr(0, lower_prefix.size()), lower_prefix);
}

Error no_torrent(const std::string& url, const std::string& why) {
    return {
        ExitCode::kBadTorrent, url, "not a valid torrent: it " + why,
        fmt::format(
            "to share the file at this URL, create a torrent for it: torrentgen create FILE --web-seed {}",
            url)};
}

/// Stops at the first bytes that cannot be a torrent, because the URL may be that of the content itself.
std::string fetch_torrent(const std::string& url, const fetch::Authorize& authorize,
                          const std::function<bool()>& stopped) {
    fetch::HttpRequest request;
    request.url = url;
    request.compressed = true;
    if (authorize) authorize(request);
    std::string body;
    fetch::HttpSink sink;
    sink.stopped = stopped;
    sink.head = [&](const fetch::HttpHead& head) {
        if (head.status < 400) return true;
        const std::string why = fmt::format("The requested URL returned error: {}", head.status);
        throw Error(ExitCode::kFailed, url, fetch::with_proxy_note(why, request.route, head.url),
                    request.advice);
    };
    sink.body = [&](std::string_view bytes) {
        constexpr std::size_t kShown = 20;
        // A torrent is a dictionary (BEP 3).
        if (body.empty() && !bytes.empty() && bytes.front() != 'd')
            throw no_torrent(url, fmt::format("begins with '{}'", printable(bytes.substr(0, kShown))));
        if (bytes.size() > manifest::kMaxManifestBytes - body.size())
            throw no_torrent(url, fmt::format("is larger than {}", format_size(manifest::kMaxManifestBytes)));
        body += bytes;
        return true;
    };
    try {
        fetch::send(request, sink);
    } catch (const fetch::TransferError& failure) {
        using Kind = fetch::TransferError::Kind;
        if (failure.kind != Kind::kOther && failure.kind != Kind::kTruncated) throw;
        throw Error(ExitCode::kFailed, failure.what(), "");
    }
    return body;
}

}  // namespace

std::string path_of(const std::string& torrent) {
    constexpr std::string_view kScheme = "file:";
    if (!starts_with_any_case(torrent, kScheme)) return torrent;
    std::string_view rest = std::string_view(torrent).substr(kScheme.size());
    if (rest.starts_with("//")) {
        const std::string_view host = split_url(torrent).value().authority;
        if (!host.empty() && !starts_with_any_case(host, "localhost")) {
            throw Error(ExitCode::kUsage, torrent, fmt::format("refers to a file on the host '{}'", host),
                        "use file:///PATH for a local file");
        }
        rest = split_url(torrent).value().target;
    }
    const auto path = percent_decoded(rest);
    if (!path || !path->starts_with('/')) {
        throw Error(ExitCode::kUsage, torrent, "is not a valid file URL", "use file:///PATH or a plain path");
    }
    return *path;
}

void require_known_scheme(const std::string& torrent) {
    const auto url = split_url(torrent);
    if (!url) return;
    for (const char* known : {"http:", "https:", "file:"})
        if (starts_with_any_case(torrent, known)) return;
    if (starts_with_any_case(torrent, "s3:")) {
        throw Error(ExitCode::kUsage, torrent, "a torrent in an object store needs a presigned HTTPS URL",
                    fmt::format("pass the URL that 'aws s3 presign {}' prints; to serve the content from the "
                                "store too, use 'torrentgen create --web-seed'",
                                torrent));
    }
    throw Error(ExitCode::kUsage, torrent, fmt::format("the URL scheme {} is not supported", url->scheme),
                "pass a .torrent file, its http(s) URL, or a magnet link");
}

TorrentSource load_source(const std::string& torrent, const fetch::Authorize& authorize,
                          const std::function<bool()>& stopped) {
    if (starts_with_any_case(torrent, "http://") || starts_with_any_case(torrent, "https://")) {
        return {torrent, fetch_torrent(torrent, authorize, stopped), {}};
    }
    std::error_code unreadable;
    if (!std::filesystem::exists(torrent, unreadable)) {
        if (const std::string magnet = as_magnet(torrent); !magnet.empty()) return {torrent, {}, magnet};
        require_known_scheme(torrent);
    }
    return {torrent, read_file(path_of(torrent), manifest::kMaxManifestBytes), {}};
}

}  // namespace shoal::client
