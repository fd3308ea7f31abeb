#include "sources/s3_object.hpp"

#include <fmt/format.h>

#include <string_view>

#include "common/base/error.hpp"
#include "common/fetch/http_request.hpp"
#include "common/net/url.hpp"
#include "common/text/percent_encoding.hpp"
#include "sources/aws_profile.hpp"
#include "sources/variables.hpp"

namespace shoal::sources {
namespace {

/// Empty where there is neither the variable nor a home directory.
std::string aws_file(const char* variable_name, const char* name) {
    const std::string home = variable({"HOME"});
    std::string file = variable({variable_name});
    if (file.empty()) file = std::string("~/.aws/") + name;
    if (!file.starts_with("~/")) return file;
    return home.empty() ? std::string() : home + file.substr(1);
}

/// Empty where there is none.
/// @param advice  gets what the user should do if a key is needed and the profile gives none
AwsProfile chosen_profile(std::string& advice) {
    const std::string named = variable({"AWS_PROFILE", "AWS_DEFAULT_PROFILE"});
    const std::string name = named.empty() ? "default" : named;
    const std::string credentials = aws_file("AWS_SHARED_CREDENTIALS_FILE", "credentials");
    const std::string config = aws_file("AWS_CONFIG_FILE", "config");
    advice =
        "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or set AWS_PROFILE to a profile that has an access "
        "key";
    std::optional<AwsProfile> profile;
    try {
        profile = read_aws_profile(name, credentials, config);
    } catch (const Error& failure) {
        advice = failure.what();
        return {};
    }
    if (!profile) {
        if (!named.empty())
            advice = fmt::format("the profile '{}' is neither in {} nor in {}: check AWS_PROFILE", name,
                                 credentials, config);
        return {};
    }
    const bool has_key = profile->contains("aws_access_key_id") && profile->contains("aws_secret_access_key");
    if (has_key && !profile->contains("role_arn")) return *profile;
    profile->erase("aws_access_key_id");
    advice = fmt::format("set both aws_access_key_id and aws_secret_access_key in the profile '{}'", name);
    for (const char* setting : {"role_arn", "sso_session", "sso_start_url", "credential_process"}) {
        if (!profile->contains(setting)) continue;
        advice = fmt::format(
            "the profile '{}' uses {}, which only the AWS tools support: first run eval \"$(aws configure "
            "export-credentials --format env)\"",
            name, setting);
    }
    return *profile;
}

}  // namespace

S3Store s3_store_of_environment() {
    S3Store store;
    AwsProfile profile = chosen_profile(store.no_key_advice);
    store.endpoint = variable({"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"});
    if (store.endpoint.empty()) store.endpoint = profile["endpoint_url"];
    if (const std::string region = variable({"AWS_REGION", "AWS_DEFAULT_REGION"}); !region.empty()) {
        store.region = region;
    } else if (!profile["region"].empty()) {
        store.region = profile["region"];
        store.region_of_profile = true;
    }
    store.key = {variable({"AWS_ACCESS_KEY_ID"}), variable({"AWS_SECRET_ACCESS_KEY"}),
                 variable({"AWS_SESSION_TOKEN"})};
    if (store.key.id.empty() != store.key.secret.empty()) {
        throw Error(ExitCode::kUsage, store.key.id.empty() ? "AWS_ACCESS_KEY_ID" : "AWS_SECRET_ACCESS_KEY",
                    "not set, although the other variable of the access key is",
                    "set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither for a public object");
    }
    if (store.key.id.empty() && profile.contains("aws_access_key_id")) {
        store.key = {profile["aws_access_key_id"], profile["aws_secret_access_key"],
                     profile["aws_session_token"]};
        store.key_of_profile = true;
    }
    if (!store.key.id.empty()) store.no_key_advice.clear();
    return store;
}

S3Object parse_s3_prefix(const std::string& url) {
    const UrlText parts = split_url(url).value_or(UrlText{});
    if (parts.scheme != "s3" || parts.authority.empty() || !parts.target.starts_with('/'))
        throw Error(ExitCode::kUsage, url, "the URL has no object key",
                    "use the form s3://BUCKET/KEY, or end a prefix with a slash");
    S3Object object{std::string(parts.authority), std::string(parts.target.substr(1))};
    constexpr std::string_view kInBuckets =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_";
    if (object.bucket.find_first_not_of(kInBuckets) != std::string::npos)
        throw Error(ExitCode::kUsage, url, "not a valid bucket name", "use the form s3://BUCKET/KEY");
    return object;
}

S3Object parse_s3_url(const std::string& url) {
    S3Object object = parse_s3_prefix(url);
    if (url.ends_with('/'))
        throw Error(ExitCode::kUsage, url, "the URL refers to a prefix, not an object",
                    "pass the URL of one object, or create the torrent from a local copy with --web-seed");
    return object;
}

std::string object_url(const S3Object& object, const S3Store& store) {
    const std::string key = percent_encoded(object.key, "/");
    if (store.endpoint.empty()) {
        // A name with dots is none that Amazon's certificate covers.
        if (object.bucket.find('.') != std::string::npos)
            return fmt::format("https://s3.{}.amazonaws.com/{}/{}", store.region, object.bucket, key);
        return fmt::format("https://{}.s3.{}.amazonaws.com/{}", object.bucket, store.region, key);
    }
    std::string endpoint = store.endpoint;
    while (endpoint.ends_with('/')) endpoint.pop_back();
    if (!fetch::is_http(endpoint))
        throw Error(ExitCode::kUsage, "the S3 endpoint " + store.endpoint, "not an HTTP or HTTPS URL",
                    "use a URL such as https://minio.fleet:9000");
    return fmt::format("{}/{}/{}", endpoint, object.bucket, key);
}

}  // namespace shoal::sources
