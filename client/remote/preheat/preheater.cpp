#include "client/remote/preheat/preheater.hpp"

#include <fmt/format.h>

#include <utility>

#include "client/remote/preheat/registry_login.hpp"
#include "common/net/url.hpp"
#include "common/posix/parallel_for.hpp"
#include "common/text/printable.hpp"
#include "sources/hub_source.hpp"

namespace shoal::remote {
namespace {

RpcAddress local_daemon(const RpcTargets& targets) {
    const std::vector<RpcAddress> daemons = daemons_of(targets);
    const std::string host = parse_url(daemons.front().url).value_or(Url()).host;
    const auto address = IpAddress::parse(host);
    if (daemons.size() > 1 || !(address ? address->is_loopback() : host == "localhost"))
        throw Error(ExitCode::kUsage, "--rpc", "preheat works only with the daemon of this host",
                    "pass its loopback address or socket, or run the command on the other host");
    return daemons.front();
}

std::string mirror_url(const std::string& address) {
    const bool any = address.starts_with("0.0.0.0:") || address.starts_with("[::]:");
    if (!any) return "http://" + address;
    return (address.starts_with('[') ? "http://[::1]" : "http://127.0.0.1") +
           address.substr(address.rfind(':'));
}

std::string server_of(const MirrorUpstream& upstream) {
    return std::string(split_url(upstream.url).value_or(UrlText()).authority);
}

/// Runs a few pulls at a time. After a failure it starts no more, and throws that failure.
void pull_each(std::size_t count, const std::function<void(std::size_t)>& pull) {
    constexpr std::size_t kParallelPulls = 4;
    parallel_for(count, kParallelPulls, [&](std::size_t i, std::size_t) { pull(i); });
}

}  // namespace

Preheater::Preheater(const RpcTargets& targets, PreheatOptions options, std::function<bool()> stopped)
    : daemon_(local_daemon(targets)), options_(std::move(options)), stopped_(std::move(stopped)) {
    const MirrorState state = mirror_state(daemon_);
    upstreams_ = state.upstreams;
    mirror_ = mirror_url(state.address);
}

Preheated Preheater::preheat(const std::string& reference) {
    BlobSizes blobs = reference.starts_with("hf://") ? pull_model(reference) : pull_image(reference);
    std::erase_if(blobs, [](const auto& blob) { return blob.second == 0; });
    Preheated done{blobs.size()};
    for (const auto& [digest, size] : blobs) done.size += size;
    for (const MirrorBlob& cached : mirror_state(daemon_).blobs) blobs.erase(cached.digest);
    if (!blobs.empty())
        throw Error(ExitCode::kFailed, reference,
                    fmt::format("the mirror did not keep {} of {} blobs", blobs.size(), done.blobs),
                    "check its cache size and free disk space; only a closed fleet caches private content");
    return done;
}

const MirrorUpstream& Preheater::upstream(const std::string& name) const {
    for (const MirrorUpstream& one : upstreams_)
        if (one.name == name) return one;
    for (const MirrorUpstream& one : upstreams_)
        if (server_of(one) == name) return one;
    throw Error(ExitCode::kUsage, name, "is not an upstream of the mirror",
                "use one of: " + upstream_names());
}

// This never guesses, because the upstream receives the user's token.
const MirrorUpstream& Preheater::hub() const {
    if (!options_.hub.empty()) return upstream(options_.hub);
    std::string endpoint = sources::hub_endpoint_of_environment();
    while (endpoint.ends_with('/')) endpoint.pop_back();
    for (const MirrorUpstream& one : upstreams_)
        if (endpoint == one.url || endpoint == mirror_ + "/" + one.name ||
            (endpoint == mirror_ && upstreams_.size() == 1))
            return one;
    throw Error(ExitCode::kUsage, "hf://", "it is not clear which upstream is the hub",
                "pass --hub with one of: " + upstream_names());
}

std::string Preheater::upstream_names() const {
    std::string names;
    for (const MirrorUpstream& one : upstreams_) names += (names.empty() ? "" : ", ") + printable(one.name);
    return names;
}

BlobSizes Preheater::pull_image(const std::string& reference) const {
    const ImageReference image = parse_image(reference);
    const MirrorUpstream& from = upstream(image.registry);
    const std::string repository = from.name + "/" + image.repository;
    std::string login = registry_login(server_of(from), image.repository, options_.auth_file);
    if (login.empty()) login = registry_login(mirror_, repository, options_.auth_file);  // as podman does
    RegistryClient registry({reference, mirror_, repository, login, stopped_});
    BlobSizes blobs = image_blobs(registry, image.version, options_.platforms);
    const std::vector<BlobSizes::value_type> list(blobs.begin(), blobs.end());
    pull_each(list.size(), [&](std::size_t i) {
        RegistryClient own = registry;
        own.read_blob(list[i].first);
    });
    return blobs;
}

BlobSizes Preheater::pull_model(const std::string& reference) const {
    sources::HubSource source(reference, mirror_ + "/" + hub().name);
    manifest::WalkOptions everything;
    everything.filter.hidden = true;
    const std::vector<manifest::WalkedFile> files = source.list(everything, stopped_).files;
    pull_each(files.size(), [&](std::size_t i) {
        source.read(
            files[i], 0, files[i].size, [](std::string_view) {}, stopped_);
    });
    BlobSizes blobs;
    for (const manifest::WalkedFile& file : files) {
        const bool lfs = source.digest(file).kind == sources::FileDigest::Kind::kSha256;
        blobs[(lfs ? "sha256:" : "git-sha1:") + file.version] = file.size;
    }
    return blobs;
}

}  // namespace shoal::remote
