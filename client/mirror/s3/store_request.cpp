#include "client/mirror/s3/store_request.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <ranges>
#include <set>
#include <sstream>

#include "client/mirror/web/routes.hpp"
#include "common/fleet/fleet.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/text.hpp"
#include "sources/s3_signature.hpp"

namespace shoal::mirror {
namespace {

using Fields = std::map<std::string, std::string>;
using Names = std::set<std::string_view>;

/// The last field of each name counts.
Fields query_fields(const Exchange& client) {
    return {std::from_range, parse_query(client.query) | std::views::reverse};
}

std::string canonical_query(const Fields& fields) {
    std::string query;
    for (const auto& [name, value] : fields)
        query +=
            fmt::format("{}{}={}", query.empty() ? '?' : '&', percent_encoded(name), percent_encoded(value));
    return query;
}

bool is_allowed_parameter(const std::string& name, bool of_object) {
    static const Names of_objects{"attributes", "partNumber", "tagging", "versionId"};
    static const Names of_listings{
        "continuation-token", "delimiter", "encoding-type", "fetch-owner", "key-marker",
        "list-type",          "marker",    "max-keys",      "prefix",      "start-after",
        "version-id-marker",  "versions"};
    return of_object ? of_objects.contains(name) || name.starts_with("response-")
                     : of_listings.contains(name);
}

/// @param is_listing  `path` then also stands for its longer neighbours, such as "models-secret"
bool is_below(const std::string& path, const std::string& prefix, bool is_listing) {
    return prefix.empty() || path.starts_with(prefix + '/') || (!is_listing && path == prefix);
}

std::string prefix_url(const sources::S3Object& prefix) {
    return fmt::format("s3://{}/{}{}", prefix.bucket, prefix.key, prefix.key.empty() ? "" : "/");
}

/// Returns Credential, SignedHeaders and Signature.
Fields parse_authorization(std::string_view header) {
    Fields fields;
    if (take_until(header, ' ') != "AWS4-HMAC-SHA256") return fields;
    for (std::string_view field : split_at(header, ',')) {
        const std::string name(trimmed(take_until(field, '=')));
        fields[name] = trimmed(field);
    }
    return fields;
}

}  // namespace

HttpError s3_refusal(Exchange& client, long status, const char* code, const std::string& message) {
    client.s3_error = code;
    return {status, message};
}

StoreRequest::StoreRequest(Exchange& client, const std::vector<sources::S3Object>& prefixes) {
    if (client.method != "GET" && client.method != "HEAD")
        throw s3_refusal(client, 405, "MethodNotAllowed", kReadOnly);
    std::string_view path = std::string_view(client.path).substr(1);
    object.bucket = take_until(path, '/');
    object.key = percent_decoded(path).value_or("");
    Fields fields = query_fields(client);
    std::erase_if(fields, [](const auto& one) {
        return one.first == "x-id" || lower_case(one.first).starts_with("x-amz-");
    });
    query = canonical_query(fields);

    const bool is_about_bucket =
        object.key.empty() && (client.method == "HEAD" ? query.empty() : query == "?location=");
    const std::string& asked =
        object.key.empty() ? (fields.contains("prefix") ? fields.at("prefix") : object.key) : object.key;
    // Some stores resolve dots, which would lead out of the prefix.
    if (!is_plain_path(client.path) || !is_plain_path('/' + percent_encoded(asked, "/")))
        throw s3_refusal(client, 400, "InvalidURI", "a key must not have . or .. between slashes");
    const auto covers = [&](const sources::S3Object& prefix) {
        return prefix.bucket == object.bucket &&
               (is_about_bucket || is_below(asked, prefix.key, object.key.empty()));
    };
    if (std::ranges::none_of(prefixes, covers))
        throw s3_refusal(client, 403, "AccessDenied",
                         fmt::format("the mirror serves only {}",
                                     fmt::join(prefixes | std::views::transform(prefix_url), ", ")));
    for (const auto& [name, value] : fields)
        if (!is_about_bucket && !is_allowed_parameter(name, !object.key.empty()))
            throw s3_refusal(client, 501, "NotImplemented",
                             fmt::format("the mirror serves only listings and objects, not ?{}", name));

    is_cacheable =
        client.method == "GET" && !object.key.empty() && fields.size() == fields.count("versionId");
    // "null" is the version that a bucket without versioning overwrites.
    has_version_id = fields.contains("versionId") && !Names{"", "null"}.contains(fields.at("versionId"));
    static const Names of_the_client{"x-amz-api-version", "x-amz-content-sha256",
                                     "x-amz-date",        "x-amz-security-token",
                                     "x-amz-te",          "x-amz-user-agent"};
    for (const auto& [name, value] : client.headers()) {
        const bool is_condition = name.starts_with("if-");
        if (!is_condition && (!name.starts_with("x-amz-") || of_the_client.contains(name))) continue;
        headers.push_back(fmt::format("{}: {}", name, value));
        is_conditional = is_conditional || (is_condition && name != "if-match");
        // Others bring a customer's encryption key, or decide who pays.
        is_cacheable = is_cacheable && name != "if-range" && (is_condition || name == "x-amz-checksum-mode");
    }
}

bool is_signed_with(Exchange& client, const sources::S3Key& key, std::int64_t now) {
    constexpr std::int64_t kMaxSkew = 15 * 60;
    constexpr std::int64_t kMaxPresigned = 7 * 24 * 3600;
    Fields query = query_fields(client);
    Fields given = parse_authorization(client.header("authorization"));
    given["Date"] = client.header("x-amz-date");
    const bool is_presigned = query.contains("X-Amz-Signature");
    if (is_presigned)
        for (const std::string name : {"Credential", "Date", "Expires", "Signature", "SignedHeaders"})
            given[name] = client.parameter("X-Amz-" + name);
    query.erase("X-Amz-Signature");

    const std::vector<std::string_view> scope = split_at(given["Credential"], '/');
    if (scope.size() != 5 || key.id.empty() || scope[0] != key.id) return false;
    sources::SignedHeaders headers;
    for (const std::string_view name : split_at(given["SignedHeaders"], ';'))
        headers.emplace(name, client.header(std::string(name)));
    sources::S3Store signer;
    signer.region = scope[2];
    signer.key = key;
    const std::string expected = sources::signature_v4(
        signer, given["Date"], client.method, client.path + canonical_query(query), headers,
        is_presigned ? "UNSIGNED-PAYLOAD" : client.header("x-amz-content-sha256"));
    // The bucket of a request that was signed for another host may be in that host's name.
    if (!headers.contains("host") || !fleet::same_secret(given["Signature"], expected))
        throw s3_refusal(client, 403, "SignatureDoesNotMatch",
                         "the signature does not match: check the secret key");

    std::chrono::sys_seconds signed_at;
    std::istringstream(given["Date"]) >> std::chrono::parse("%Y%m%dT%H%M%SZ", signed_at);
    const std::int64_t age = now - signed_at.time_since_epoch().count();
    if (is_presigned &&
        age > std::min(parse_number<std::int64_t>(given["Expires"]).value_or(0), kMaxPresigned))
        throw s3_refusal(client, 403, "AccessDenied", "Request has expired");
    if (age < -kMaxSkew || (!is_presigned && age > kMaxSkew))
        throw s3_refusal(client, 403, "RequestTimeTooSkewed",
                         "the request's time is more than 15 minutes from this host's");
    return true;
}

}  // namespace shoal::mirror
