#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "client/daemon/api/mirror_control.hpp"
#include "common/fetch/http_request.hpp"
#include "common/net/ip_address.hpp"
#include "sources/s3_object.hpp"

namespace shoal::mirror {

using Upstream = daemon::MirrorUpstream;

/// The name of the upstream that stands for any registry which a client names.
inline constexpr std::string_view kAnyUpstream = "*";

struct MirrorOptions {
    std::vector<Upstream> upstreams;          ///< registries and hubs
    std::vector<sources::S3Object> prefixes;  ///< in an object store; none ends with a slash
    std::vector<Endpoint> listen{*Endpoint::parse("127.0.0.1:9180")};
    std::vector<std::string> clients;  ///< see AllowedClients
    std::filesystem::path directory;
    std::filesystem::path prefix_directory;  ///< of SentPrefixes, which must outlive a deleted cache
    std::optional<std::uint64_t> limit;      ///< bytes; nothing: it follows the disk
    unsigned free_percent = 0;               ///< of the cache's disk, which the cache leaves free
    std::vector<std::string> trackers;       ///< empty: nothing is shared
    bool closed = false;                     ///< only the members of a fleet can be peers
    bool stale = true;                       ///< earlier answers replace those of an upstream that fails
    fetch::Authorize authorize;              ///< for requests to the trackers

    [[nodiscard]] bool is_on() const { return !upstreams.empty() || !prefixes.empty(); }
};

/// The parts of a registry's URL. https://HOST/v2/PATH keeps its repositories below PATH, as a project of
/// Harbor does. Any other URL is followed by /v2/.
struct RegistryRoot {
    std::string api;     ///< ends with "/v2/"
    std::string prefix;  ///< of every repository; empty, or ends with a slash
};
RegistryRoot registry_root(const std::string& url);

/// Parses values of the form [NAME=]URL, and kAnyUpstream. Throws Error (kUsage).
std::vector<Upstream> parse_upstreams(const std::vector<std::string>& values);
/// The same for the values that begin with s3://, which that function skips.
std::vector<sources::S3Object> parse_prefixes(const std::vector<std::string>& values);
/// Finds an upstream by its name or, unless it has a prefix, by the HOST[:PORT] of its URL. Returns null if
/// there is none.
const Upstream* find_upstream(const std::vector<Upstream>& upstreams, std::string_view name);
/// Whether the text can name an upstream in a path.
bool is_upstream_name(std::string_view text);

}  // namespace shoal::mirror
