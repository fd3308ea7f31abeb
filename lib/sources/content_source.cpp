#include "sources/content_source.hpp"

#include <ctime>

#include "common/net/url.hpp"
#include "common/text/text.hpp"
#include "sources/hub_source.hpp"
#include "sources/local_source.hpp"
#include "sources/s3_prefix_source.hpp"
#include "sources/s3_source.hpp"

namespace shoal::sources {

bool is_remote(std::string_view location) {
    if (fetch::is_http(location) || location.starts_with("s3://") || location.starts_with("hf://"))
        return true;
    const std::string scheme = lower_case(split_url(location).value_or(UrlText{}).scheme);
    std::error_code error;
    return !scheme.empty() &&
           scheme.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789+") == std::string::npos &&
           !std::filesystem::exists(location, error);
}

std::string canonical_location(const std::string& location) {
    if (!is_remote(location)) return location;
    const UrlText parts = split_url(location).value_or(UrlText{});
    const std::string url = lower_case(parts.scheme) + "://" + std::string(parts.rest);
    return hub_url_of_page(url, hub_endpoint_of_environment()).value_or(url);
}

std::unique_ptr<ContentSource> open_source(const std::string& typed, const S3Options& s3, bool seeded) {
    const std::string location = canonical_location(typed);
    if (seeded && location.starts_with("s3://") && location.ends_with('/'))
        return std::make_unique<S3PrefixSource>(location, s3);
    if (location.starts_with("s3://"))
        return std::make_unique<S3Source>(location, s3, seeded, std::time(nullptr));
    if (s3.presign)
        throw Error(ExitCode::kUsage, "--presign", "applies only to s3:// URLs",
                    "pass s3://BUCKET/KEY as PATH, or remove --presign");
    if (location.starts_with("hf://")) return std::make_unique<HubSource>(location);
    if (fetch::is_http(location)) return std::make_unique<HttpSource>(location, seeded);
    if (is_remote(location))
        throw Error(
            ExitCode::kUsage, without_query(location), "this kind of URL is not supported",
            location.starts_with("gs://")
                ? "write s3:// instead, with --s3-endpoint https://storage.googleapis.com and an HMAC key"
                : "use a path, or an http://, https://, s3:// or hf:// URL");
    return std::make_unique<LocalSource>(location);
}

}  // namespace shoal::sources
