#include "manifest/origin/origin.hpp"

#include <fmt/format.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <exception>
#include <thread>

#include "common/base/error.hpp"
#include "common/fetch/http_request.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/units.hpp"
#include "manifest/origin/remote_file.hpp"

namespace shoal::origin {
namespace {

bool is_s3(const std::string& url) {
    return url.starts_with("s3://");
}

Origin open_http(const OriginOptions& options) {
    if (options.presign)
        throw Error(ExitCode::kUsage, "--presign", "applies only to s3:// URLs",
                    "specify the object as s3://BUCKET/KEY, or pass a URL that is already signed");
    const std::string& url = options.url;
    const auto host = url.find("://") + 3;
    const auto path = std::min(url.find_first_of("/?#", host), url.size());
    if (path == host)
        throw Error(ExitCode::kUsage, url, "the URL has no host", "use the form https://host/file");
    if (url.substr(host, path - host).find('@') != std::string::npos)
        throw Error(ExitCode::kUsage, "the content URL",
                    "contains a user name or password, which the manifest would publish",
                    "use a public or presigned URL");
    if (url.find('#') != std::string::npos)
        throw Error(ExitCode::kUsage, url, "the URL has a fragment, which is never sent to the server",
                    "remove the '#' and everything after it");
    const std::string without_query = url.substr(0, std::min(url.find('?'), url.size()));
    const auto slash = without_query.rfind('/');
    Origin origin;
    origin.url = origin.web_seed = origin.label = url;
    if (slash >= host && slash + 1 < without_query.size())
        origin.name = without_query.substr(slash + 1);
    else
        throw Error(ExitCode::kUsage, url, "the URL refers to a directory",
                    "pass the URL of one file, or create the torrent from a local copy of the directory with "
                    "--web-seed");
    origin.name = percent_decoded(origin.name).value_or(origin.name);
    return origin;
}

/// libtorrent's requests to web seeds name the host without its port, and a signature covers that name.
bool can_be_presigned(const std::string& url) {
    const auto begin = url.find("://") + 3;
    const std::string host = url.substr(begin, url.find('/', begin) - begin);
    return host.find(':') == std::string::npos || host.ends_with(']');
}

void presign(Origin& origin, const S3Store& store, std::chrono::milliseconds time, std::int64_t now) {
    constexpr std::chrono::milliseconds kMost = std::chrono::hours(7 * 24);
    if (store.key.id.empty())
        throw Error(ExitCode::kUsage, "--presign", "signing a URL needs an access key", store.no_key_advice);
    if (time < std::chrono::seconds(1) || time > kMost)
        throw Error(ExitCode::kUsage, "--presign", "the duration must be between 1 second and 7 days",
                    "use a value such as 7d");
    if (!can_be_presigned(origin.url))
        throw Error(ExitCode::kUsage, "--presign",
                    "a signed URL cannot have a port, because clients omit it from the Host header and the "
                    "signature then fails",
                    "remove --presign to continue without a web seed, or use an endpoint on port 443 or 80 "
                    "and omit the port");
    const auto valid = std::chrono::duration_cast<std::chrono::seconds>(time);
    origin.web_seed = presigned_url(origin.url, store, now, valid);
    const char* const end =
        store.key.session_token.empty()
            ? "expires"
            : "expires with the temporary credentials that signed it, often within hours, and at the latest";
    origin.warnings.push_back(
        fmt::format("the web seed's signature {} in {}: after that, hosts can download only from peers", end,
                    format_duration(valid)));
}

Origin open_s3(const OriginOptions& options, std::int64_t now) {
    S3Store store = s3_store_of_environment();
    if (!options.s3_endpoint.empty()) store.endpoint = options.s3_endpoint;
    if (!options.s3_region.empty()) store.region = options.s3_region;
    const S3Object object = parse_s3_url(options.url);
    Origin origin;
    origin.url = origin.web_seed = object_url(object, store);
    origin.label = options.url;
    origin.name = object.key.substr(object.key.rfind('/') + 1);
    origin.no_key_advice = store.no_key_advice;
    if (options.presign) presign(origin, store, *options.presign, now);
    if (!store.key.id.empty()) {
        origin.sigv4 = fmt::format("aws:amz:{}:s3", store.region);
        origin.key_only_if_needed = store.key_of_profile && !options.presign;
        origin.key = [first = store.key] {
            S3Key current = s3_store_of_environment().key;
            return current.id.empty() ? first : current;  // empty while its file is being rewritten
        };
    }
    if (store.region_of_profile && options.s3_region.empty() && store.region != S3Store().region) {
        OriginOptions other = options;
        other.s3_region = S3Store().region;
        origin.in_default_region = std::make_shared<Origin>(open_s3(other, now));
    }
    return origin;
}

/// How an origin's content can be read.
struct Reading {
    const Origin* origin = nullptr;
    Version version;
    Access access = Access::kKey;
    bool is_web_seed = true;  ///< hosts may read it too
};

/// @param kept  this machine keeps the content, so that the manifest is of use without a web seed
Reading find_reading(const Origin& origin, bool kept, const std::function<bool()>& stopped) {
    std::string refusal;
    try {
        const Version version = look(origin, Access::kWebSeed, stopped);
        if (origin.key_only_if_needed) return {&origin, version, Access::kWebSeed, true};
        // Only a signed request tells whether the region is right.
        if (origin.in_default_region && !origin.sigv4.empty()) look(origin, Access::kKey, stopped);
        return {&origin, version, Access::kKey, true};
    } catch (const Refused& refused) {
        if (!refused.is_final() || origin.sigv4.empty() || origin.web_seed != origin.url) throw;
        refusal = "the object is not public, and an anonymous request returned " + refused.answer();
    }
    const Version version = look(origin, Access::kKey, stopped);
    if (!kept && can_be_presigned(origin.url))
        throw Error(ExitCode::kFailed, origin.label, refusal,
                    "make the object public, or pass --presign 7d for a signed URL that is valid for 7 days");
    return {&origin, version, Access::kKey, false};
}

Reading find_reading_in_either_region(const Origin& origin, bool kept, const std::function<bool()>& stopped) {
    try {
        return find_reading(origin, kept, stopped);
    } catch (const Refused& first) {
        if (!origin.in_default_region || !first.is_final()) throw;
        try {
            return find_reading(*origin.in_default_region, kept, stopped);
        } catch (const Refused&) {
            throw first;
        }
    }
}

/// Sends all; false where nobody reads any more.
bool send_all(int socket, std::string_view bytes) {
    while (!bytes.empty()) {
        const ssize_t sent = ::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL);
        if (sent < 0 && errno == EINTR) continue;
        if (sent < 0) return false;
        bytes.remove_prefix(static_cast<std::size_t>(sent));
    }
    return true;
}

}  // namespace

bool is_remote(const std::string& content) {
    return fetch::is_http(content) || is_s3(content);
}

Origin open_origin(const OriginOptions& options, std::int64_t now) {
    return is_s3(options.url) ? open_s3(options, now) : open_http(options);
}

manifest::CreatedManifest create_manifest(manifest::CreateOptions options, const Origin& origin,
                                          const manifest::CreateProgressFunction& progress, const Tee& tee) {
    if (options.name.empty()) options.name = origin.name;
    manifest::CreateOptions checked = options;
    checked.web_seeds.push_back(origin.web_seed);
    manifest::check_options(checked);
    const auto stopped = [&] { return progress && !progress({0, 0}); };
    const Reading reading = find_reading_in_either_region(origin, tee != nullptr, stopped);
    const Origin& source = *reading.origin;
    const Version& version = reading.version;
    if (reading.is_web_seed) options.web_seeds.insert(options.web_seeds.begin(), source.web_seed);
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
        throw file_error("cannot create a socket pair", errno);
    FileDescriptor reader(ends[0]);
    std::atomic<bool> over = false;
    std::exception_ptr failed;
    manifest::CreatedManifest created;
    {
        std::jthread downloading([&, writer = FileDescriptor(ends[1])]() mutable {
            try {
                const auto take = [&](std::string_view bytes) {
                    if (tee) tee(bytes);
                    return send_all(writer.get(), bytes);
                };
                download(source, reading.access, version, take, [&] { return over.load(); });
            } catch (...) {
                if (!over) failed = std::current_exception();
            }
            writer.close();  // the end of the stream
        });
        try {
            created = manifest::create_manifest_from_stream(
                options, reader.get(), [&](const manifest::CreateProgress& done) {
                    return !progress || progress({done.bytes_done, version.length});
                });
        } catch (...) {
            over = true;
            reader.close();
            downloading.join();
            // Content that broke off may look like none at all: why it did comes first.
            if (failed) std::rethrow_exception(failed);
            throw;
        }
    }
    if (failed) std::rethrow_exception(failed);
    if (reading.is_web_seed) {
        require_same(source, version, look(source, Access::kWebSeed, stopped));
    } else {
        created.warnings.push_back(fmt::format(
            "{} is private, so it is not used as a web seed: hosts can download it only from {}{}",
            source.label,
            tee ? "this machine and each other" : "a machine that seeds a copy, as 'shoal share' does",
            can_be_presigned(source.url) ? "; --presign 7d lets them read it from the store" : ""));
    }
    created.warnings.insert(created.warnings.end(), source.warnings.begin(), source.warnings.end());
    return created;
}

}  // namespace shoal::origin
