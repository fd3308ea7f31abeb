#include "sources/s3_object.hpp"

#include <fmt/format.h>

#include <string_view>

#include "common/base/env_variable.hpp"
#include "common/base/error.hpp"
#include "common/fetch/http_request.hpp"
#include "common/net/url.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/text.hpp"
#include "sources/aws_profile.hpp"

namespace shoal::sources {
namespace {

/// Empty where the path begins with "~/" and there is no home directory.
std::string with_home(const std::string& file) {
    if (!file.starts_with("~/")) return file;
    const std::string home = env_variable({"HOME"});
    return home.empty() ? std::string() : home + file.substr(1);
}

std::string aws_file(const char* variable_name, const char* name) {
    const std::string file = env_variable({variable_name});
    return with_home(file.empty() ? std::string("~/.aws/") + name : file);
}

KeyProgram aws_cli(std::string origin) {
    return {{"aws", "configure", "export-credentials", "--format", "process"},
            "'aws configure export-credentials'",
            std::move(origin)};
}

/// Returns the profile's settings, and puts its key or the program that supplies one into `store`.
AwsProfile chosen_profile(S3Store& store) {
    std::string name = env_variable({"AWS_PROFILE", "AWS_DEFAULT_PROFILE"});
    if (name.empty()) name = "default";
    const std::string credentials = aws_file("AWS_SHARED_CREDENTIALS_FILE", "credentials");
    const std::string config = aws_file("AWS_CONFIG_FILE", "config");
    store.no_key_advice =
        "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or set AWS_PROFILE to a profile that has an access "
        "key";
    std::optional<AwsProfile> found;
    try {
        found = read_aws_profile(name, credentials, config);
    } catch (const Error& failure) {
        if (name != "default") throw;
        store.no_key_advice = failure.what();
    }
    // Its endpoint is unknown too, so a request would go to a bucket of that name at Amazon.
    if (!found && name != "default")
        throw Error(ExitCode::kFailed, "AWS_PROFILE",
                    fmt::format("the profile '{}' is neither in {} nor in {}", name, credentials, config),
                    "correct or unset the variable");
    if (!found) return {};
    AwsProfile& profile = *found;
    store.no_key_advice =
        fmt::format("set both aws_access_key_id and aws_secret_access_key in the profile '{}'", name);
    const auto uses = [&](const char* setting) {
        return fmt::format("the profile '{}' uses {}", name, setting);
    };
    if (profile.contains("aws_access_key_id") && profile.contains("aws_secret_access_key") &&
        !profile.contains("role_arn")) {
        store.key = {profile["aws_access_key_id"], profile["aws_secret_access_key"],
                     profile["aws_session_token"]};
        return profile;
    }
    if (profile.contains("credential_process"))
        store.key_program = {
            {"/bin/sh", "-c", profile["credential_process"]}, "its program", uses("credential_process")};
    for (const char* setting : {"login_session", "sso_start_url", "sso_session", "role_arn"}) {
        // Tools that supply a credential_process for SSO keep their own settings beside it.
        if (profile.contains(setting) && (!store.has_key() || std::string_view(setting) == "role_arn"))
            store.key_program = aws_cli(uses(setting));
    }
    return profile;
}

std::string amazon_endpoint(const std::string& region) {
    const char* const domain = region.starts_with("cn-")     ? "amazonaws.com.cn"
                               : region.starts_with("eusc-") ? "amazonaws.eu"
                                                             : "amazonaws.com";
    return fmt::format("https://s3.{}.{}", region, domain);
}

bool can_name_host(const std::string& bucket, const UrlText& endpoint) {
    const std::string_view host = endpoint.authority.substr(0, endpoint.authority.find(':'));
    // A certificate's wildcard covers no name with dots.
    return !host.starts_with('[') && !IpAddress::parse(host) &&
           (endpoint.scheme == "http" || !bucket.contains('.'));
}

}  // namespace

KeyProgram instance_role_program() {
    return equal_ignoring_case(env_variable({"AWS_EC2_METADATA_DISABLED"}), "true")
               ? KeyProgram()
               : aws_cli("this machine's role");
}

S3Store s3_store_of_environment() {
    S3Store store;
    AwsProfile profile = chosen_profile(store);
    store.addressing_style = profile["s3.addressing_style"];
    store.ca_bundle = env_variable({"AWS_CA_BUNDLE"});
    if (store.ca_bundle.empty()) store.ca_bundle = with_home(profile["ca_bundle"]);
    store.endpoint = env_variable({"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"});
    if (store.endpoint.empty()) store.endpoint = profile["endpoint_url"];
    if (const std::string region = env_variable({"AWS_REGION", "AWS_DEFAULT_REGION"}); !region.empty()) {
        store.region = region;
    } else if (!profile["region"].empty()) {
        store.region = profile["region"];
        store.region_of_profile = true;
    }
    for (const char* name : {"AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
                             "AWS_CONTAINER_CREDENTIALS_FULL_URI"})
        if (!store.has_key() && !env_variable({name}).empty()) store.key_program = aws_cli(name);
    const S3Key key{env_variable({"AWS_ACCESS_KEY_ID"}), env_variable({"AWS_SECRET_ACCESS_KEY"}),
                    env_variable({"AWS_SESSION_TOKEN"})};
    if (key.id.empty() != key.secret.empty()) {
        throw Error(ExitCode::kUsage, key.id.empty() ? "AWS_ACCESS_KEY_ID" : "AWS_SECRET_ACCESS_KEY",
                    "not set, although the other variable of the access key is",
                    "set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither for a public object");
    }
    store.key_of_profile = key.id.empty() && store.has_key();
    if (!key.id.empty()) {
        store.key = key;
        store.key_program = {};
    }
    if (store.has_key()) store.no_key_advice.clear();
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
    if (store.endpoint.empty() && object.bucket.ends_with("--x-s3"))
        throw Error(ExitCode::kUsage, "s3://" + object.bucket,
                    "directory buckets (S3 Express One Zone) are not supported",
                    "download the content with 'aws s3 cp' first");
    std::string endpoint = store.endpoint.empty() ? amazon_endpoint(store.region) : store.endpoint;
    while (endpoint.ends_with('/')) endpoint.pop_back();
    if (!fetch::is_http(endpoint))
        throw Error(ExitCode::kUsage, "the S3 endpoint " + store.endpoint, "not an HTTP or HTTPS URL",
                    "use a URL such as https://minio.fleet:9000");
    const UrlText parts = split_url(endpoint).value_or(UrlText{});
    const bool in_host =
        store.endpoint.empty() ? store.addressing_style != "path" : store.addressing_style == "virtual";
    if (in_host && can_name_host(object.bucket, parts))
        return fmt::format("{}://{}.{}/{}", parts.scheme, object.bucket, parts.rest, key);
    return fmt::format("{}/{}/{}", endpoint, object.bucket, key);
}

}  // namespace shoal::sources
