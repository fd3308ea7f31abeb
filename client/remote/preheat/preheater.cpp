#include "client/remote/preheat/preheater.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <thread>
#include <utility>

#include "client/remote/preheat/registry_login.hpp"
#include "common/net/url.hpp"
#include "common/text/printable.hpp"
#include "sources/hub_location.hpp"

namespace shoal::remote {
namespace {

std::string server_of(const MirrorUpstream& upstream) {
    return std::string(split_url(upstream.url).value_or(UrlText()).authority);
}

}  // namespace

Preheater::Preheater(Rpc& daemon, PreheatOptions options, std::function<bool()> stopped)
    : daemon_(daemon),
      options_(std::move(options)),
      stopped_(std::move(stopped)),
      mirror_(mirror_state(daemon)) {}

Preheated Preheater::pull_here(const std::string& reference) {
    return require_kept(reference, pull_through(mirror_.address, plan(reference, true), stopped_));
}

nlohmann::json Preheater::arguments(const std::string& job, const std::string& reference) const {
    const PreheatPull pull = plan(reference, options_.send_credentials);
    return {{"id", job + ' ' + reference},
            {"reference", reference},
            {"upstream", pull.upstream},
            {"platforms", pull.platforms},
            {"credentials", pull.credentials}};
}

void Preheater::start(const std::string& job, const std::string& reference) {
    daemon_.call("mirror-preheat", arguments(job, reference));
}

Preheated Preheater::finish(const std::string& job, const std::string& reference) {
    for (const nlohmann::json request = arguments(job, reference); !stopped_();
         std::this_thread::sleep_for(std::chrono::milliseconds(250))) {
        const nlohmann::json progress = daemon_.call("mirror-preheat", request);
        if (progress.at("done") != true) continue;
        const auto error = progress.at("error").get<std::string>();
        if (error.empty()) return require_kept(reference, progress.at("blobs").get<BlobSizes>());
        const bool lacks_credentials = !options_.send_credentials && error.contains(" 401");
        throw Error(ExitCode::kFailed, printable(error),
                    lacks_credentials ? "other hosts get your credentials only with --send-credentials" : "");
    }
    throw Error(ExitCode::kInterrupted, reference, "interrupted", "the daemon continues to pull");
}

Preheated Preheater::require_kept(const std::string& reference, BlobSizes blobs) {
    std::erase_if(blobs, [](const auto& blob) { return blob.second == 0; });
    Preheated done{reference, blobs.size()};
    for (const auto& [digest, size] : blobs) done.size += size;
    for (const MirrorBlob& cached : mirror_state(daemon_).blobs) blobs.erase(cached.digest);
    if (!blobs.empty())
        throw Error(ExitCode::kFailed, reference,
                    fmt::format("the mirror did not keep {} of {} blobs", blobs.size(), done.blobs),
                    "check its cache size and free disk space; only a closed fleet caches private content");
    return done;
}

MirrorUpstream Preheater::upstream(const std::string& name) const {
    for (const MirrorUpstream& one : mirror_.upstreams)
        if (one.name == name) return one;
    // A cache below /v2/PATH has other repositories than its server.
    for (const MirrorUpstream& one : mirror_.upstreams)
        if (server_of(one) == name && !one.url.contains("/v2/")) return one;
    for (const MirrorUpstream& one : mirror_.upstreams)
        if (one.name == "*" && name.find_first_of(".:") != std::string::npos)
            return {name, "https://" + name};
    throw Error(ExitCode::kUsage, name, "is not an upstream of the mirror",
                "use one of: " + upstream_names());
}

// This never guesses, because the upstream receives the user's token.
MirrorUpstream Preheater::hub() const {
    if (!options_.hub.empty()) return upstream(options_.hub);
    std::string endpoint = sources::hub_endpoint_of_environment();
    while (endpoint.ends_with('/')) endpoint.pop_back();
    const std::string mirror = mirror_url(mirror_.address);
    for (const MirrorUpstream& one : mirror_.upstreams)
        if (endpoint == one.url || endpoint == mirror + "/" + one.name ||
            (endpoint == mirror && mirror_.upstreams.size() == 1))
            return one;
    throw Error(ExitCode::kUsage, "hf://", "it is not clear which upstream is the hub",
                "pass --hub with one of: " + upstream_names());
}

std::string Preheater::upstream_names() const {
    std::string names;
    for (const MirrorUpstream& one : mirror_.upstreams)
        names += (names.empty() ? "" : ", ") + printable(one.name);
    return names;
}

PreheatPull Preheater::plan(const std::string& reference, bool with_credentials) const {
    if (reference.starts_with("hf://"))
        return {reference, hub().name, {}, with_credentials ? sources::hub_token_of_environment() : ""};
    const ImageReference image = parse_image(reference);
    const MirrorUpstream from = upstream(image.registry);
    PreheatPull pull{reference, from.name, options_.platforms, {}};
    if (!with_credentials) return pull;
    pull.credentials = registry_login(server_of(from), image.repository, options_.auth_file);
    if (pull.credentials.empty())  // as podman does
        pull.credentials = registry_login(mirror_url(mirror_.address), from.name + "/" + image.repository,
                                          options_.auth_file);
    return pull;
}

}  // namespace shoal::remote
