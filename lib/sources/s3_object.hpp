#pragma once

#include <string>

/// Objects of stores that speak Amazon's S3.
namespace shoal::sources {

struct S3Key {
    std::string id;  ///< empty: asked without a signature
    std::string secret;
    std::string session_token;  ///< of temporary credentials
};

/// Where a store is, and who asks. Empty: not given.
struct S3Store {
    std::string endpoint;  ///< "https://minio.fleet:9000"; empty: Amazon's of the region
    std::string region = "us-east-1";
    S3Key key;
    std::string no_key_advice;  ///< how to give a key, where there is none
    bool key_of_profile = false;
    bool region_of_profile = false;
};

/// From the variables that AWS's own tools read: AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL, AWS_REGION,
/// AWS_DEFAULT_REGION, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN. What they leave open
/// comes from the profile AWS_PROFILE or "default". No program is run and no server is asked for a key.
/// Throws Error (kUsage) where the variables have only one half of a key. A profile that is of no use is no
/// error, because a public object needs none: `no_key_advice` says what is wrong with it.
S3Store s3_store_of_environment();

struct S3Object {
    std::string bucket;
    std::string key;
};

/// "s3://BUCKET/KEY". Throws Error (kUsage) for anything else, and for a key that names no object.
S3Object parse_s3_url(const std::string& url);
/// The same, but the key may be empty or end with a slash.
S3Object parse_s3_prefix(const std::string& url);

/// The object's URL without a signature: below an endpoint of one's own ENDPOINT/BUCKET/KEY, at Amazon
/// https://BUCKET.s3.REGION.amazonaws.com/KEY. Throws Error (kUsage) for an endpoint that is no HTTP URL.
std::string object_url(const S3Object& object, const S3Store& store);

}  // namespace shoal::sources
