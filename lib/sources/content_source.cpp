#include "sources/content_source.hpp"

#include <ctime>

#include "sources/hub_source.hpp"
#include "sources/local_source.hpp"
#include "sources/s3_prefix_source.hpp"
#include "sources/s3_source.hpp"

namespace shoal::sources {

bool is_remote(std::string_view location) {
    return fetch::is_http(location) || location.starts_with("s3://") || location.starts_with("hf://");
}

std::unique_ptr<ContentSource> open_source(const std::string& location, const S3Options& s3, bool seeded) {
    if (seeded && location.starts_with("s3://") && location.ends_with('/'))
        return std::make_unique<S3PrefixSource>(location, s3);
    if (location.starts_with("s3://"))
        return std::make_unique<S3Source>(location, s3, seeded, std::time(nullptr));
    if (s3.presign)
        throw Error(ExitCode::kUsage, "--presign", "applies only to s3:// URLs",
                    "pass s3://BUCKET/KEY as PATH, or remove --presign");
    if (location.starts_with("hf://")) return std::make_unique<HubSource>(location);
    if (fetch::is_http(location)) return std::make_unique<HttpSource>(location);
    return std::make_unique<LocalSource>(location);
}

}  // namespace shoal::sources
