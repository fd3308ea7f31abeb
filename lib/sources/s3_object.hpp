#pragma once

#include <string>
#include <vector>

/// Objects of stores that speak Amazon's S3.
namespace shoal::sources {

struct S3Key {
    std::string id;  ///< empty: asked without a signature
    std::string secret;
    std::string session_token;  ///< of temporary credentials
};

/// A program that prints a key, as a `credential_process` does.
struct KeyProgram {
    std::vector<std::string> command;  ///< empty: none
    std::string name;                  ///< for messages, because the command may contain a secret
    std::string origin;                ///< the setting that asks for it
};

/// Where a store is, and who asks. Empty: not given.
struct S3Store {
    std::string endpoint;  ///< "https://minio.fleet:9000"; empty: Amazon's of the region
    std::string region = "us-east-1";
    S3Key key;
    KeyProgram key_program;        ///< instead of a key
    std::string no_key_advice;     ///< how to give a key, where there is none
    std::string addressing_style;  ///< "virtual" or "path"; with any other, the endpoint decides
    std::string ca_bundle;
    bool key_of_profile = false;
    bool region_of_profile = false;

    [[nodiscard]] bool has_key() const { return !key.id.empty() || !key_program.command.empty(); }
};

/// From the variables that AWS's own tools read: AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL, AWS_REGION,
/// AWS_DEFAULT_REGION, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN, AWS_CA_BUNDLE. What they
/// leave open comes from the profile AWS_PROFILE or "default". No program is run and no server is asked for a
/// key. Throws Error: kUsage where the variables have only one half of a key, kFailed where the named profile
/// is missing. A profile without a key is no error, because a public object needs none.
S3Store s3_store_of_environment();

/// Asks the AWS CLI, which knows how to get the key of this machine's role. Nothing if
/// AWS_EC2_METADATA_DISABLED forbids that.
KeyProgram instance_role_program();

struct S3Object {
    std::string bucket;
    std::string key;
};

/// "s3://BUCKET/KEY". Throws Error (kUsage) for anything else, and for a key that names no object.
S3Object parse_s3_url(const std::string& url);
/// The same, but the key may be empty or end with a slash.
S3Object parse_s3_prefix(const std::string& url);

/// The object's URL without a signature. By default that is ENDPOINT/BUCKET/KEY below an endpoint of one's
/// own, and https://BUCKET.s3.REGION.amazonaws.com/KEY at Amazon. Throws Error (kUsage) for an endpoint that
/// is no HTTP URL, and for one of Amazon's directory buckets.
std::string object_url(const S3Object& object, const S3Store& store);

}  // namespace shoal::sources
