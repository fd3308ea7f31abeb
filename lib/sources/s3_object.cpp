#include "sources/s3_object.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <array>
#include <ctime>
#include <string_view>

#include "common/base/error.hpp"
#include "common/fetch/http_request.hpp"
#include "common/net/url.hpp"
#include "common/text/hex.hpp"
#include "common/text/percent_encoding.hpp"
#include "sources/aws_profile.hpp"
#include "sources/remote_file.hpp"
#include "sources/variables.hpp"

namespace shoal::sources {
namespace {

std::string sha256(std::string_view text) {
    std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
    unsigned size = 0;
    if (EVP_Digest(text.data(), text.size(), digest.data(), &size, EVP_sha256(), nullptr) != 1)
        throw Error(ExitCode::kFailed, "SHA-256", "the OpenSSL call failed");
    return {reinterpret_cast<const char*>(digest.data()), size};
}

std::string hmac(const std::string& key, std::string_view text) {
    std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
    unsigned size = 0;
    if (HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
             reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data(),
             &size) == nullptr)
        throw Error(ExitCode::kFailed, "HMAC", "the OpenSSL call failed");
    return {reinterpret_cast<const char*>(digest.data()), size};
}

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

std::string presigned_url(const std::string& url, const S3Store& store, std::int64_t now,
                          std::chrono::seconds valid) {
    const std::string time = fmt::format("{:%Y%m%dT%H%M%SZ}", fmt::gmtime(static_cast<std::time_t>(now)));
    const std::string day = time.substr(0, 8);
    const std::string scope = fmt::format("{}/{}/s3/aws4_request", day, store.region);
    std::string query =
        fmt::format("X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential={}&X-Amz-Date={}&X-Amz-Expires={}",
                    percent_encoded(store.key.id + "/" + scope), time, valid.count());
    if (!store.key.session_token.empty())
        query += "&X-Amz-Security-Token=" + percent_encoded(store.key.session_token);
    query += "&X-Amz-SignedHeaders=host";
    const std::string base = without_query(url);
    if (base.size() < url.size()) query += "&" + url.substr(base.size() + 1);
    const UrlText parts = split_url(base).value();
    const std::string request =
        fmt::format("GET\n{}\n{}\nhost:{}\n\nhost\nUNSIGNED-PAYLOAD", parts.target, query, parts.authority);
    const std::string text = fmt::format("AWS4-HMAC-SHA256\n{}\n{}\n{}", time, scope, hex(sha256(request)));
    std::string key = "AWS4" + store.key.secret;
    for (const std::string& part : {day, store.region, std::string("s3"), std::string("aws4_request")})
        key = hmac(key, part);
    return fmt::format("{}?{}&X-Amz-Signature={}", base, query, hex(hmac(key, text)));
}

}  // namespace shoal::sources
