#include "sources/s3_signature.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <ctime>
#include <map>
#include <string_view>

#include "common/base/digest.hpp"
#include "common/net/url.hpp"
#include "common/text/hex.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/text.hpp"

namespace shoal::sources {
namespace {

std::string amz_date(std::int64_t now) {
    return fmt::format("{:%Y%m%dT%H%M%SZ}", fmt::gmtime(static_cast<std::time_t>(now)));
}

std::string credential_scope(const S3Store& store, const std::string& time) {
    return fmt::format("{}/{}/s3/aws4_request", time.substr(0, 8), store.region);
}

std::string header_names(const SignedHeaders& headers) {
    std::string names;
    for (const auto& header : headers) names += (names.empty() ? "" : ";") + header.first;
    return names;
}

/// The value of a Host header, which has no user and no default port.
std::string host_header(const UrlText& url) {
    std::string_view host = url.authority.substr(url.authority.rfind('@') + 1);
    const std::string_view default_port = url.scheme == "https" ? ":443" : ":80";
    if (host.ends_with(default_port)) host.remove_suffix(default_port.size());
    return std::string(host);
}

}  // namespace

std::string signature_v4(const S3Store& store, const std::string& time, const std::string& method,
                         std::string_view target, const SignedHeaders& headers,
                         std::string_view payload_hash) {
    const std::string_view path = take_until(target, '?');
    std::string request = fmt::format("{}\n{}\n{}\n", method, path, target);
    for (const auto& [name, value] : headers) request += fmt::format("{}:{}\n", name, value);
    request += fmt::format("\n{}\n{}", header_names(headers), payload_hash);

    const std::string scope = credential_scope(store, time);
    std::string key = "AWS4" + store.key.secret;
    for (const std::string_view part : split_at(scope, '/')) key = hmac_sha256(key, part);
    return hex(
        hmac_sha256(key, fmt::format("AWS4-HMAC-SHA256\n{}\n{}\n{}", time, scope, sha256_hex(request))));
}

void sign_request(fetch::HttpRequest& request, const S3Store& store, std::int64_t now) {
    const UrlText url = split_url(request.url).value();
    const std::string time = amz_date(now);
    const std::string payload_hash = sha256_hex("");
    // The host is stated, because libcurl may spell it differently.
    request.headers.push_back("Host: " + host_header(url));
    request.headers.push_back("x-amz-content-sha256: " + payload_hash);
    request.headers.push_back("x-amz-date: " + time);
    if (!store.key.session_token.empty())
        request.headers.push_back("x-amz-security-token: " + store.key.session_token);
    SignedHeaders headers;
    for (std::string_view line : request.headers) {
        const std::string name = lower_case(take_until(line, ':'));
        headers[name] = trimmed(line);
    }
    request.headers.push_back(
        fmt::format("Authorization: AWS4-HMAC-SHA256 Credential={}/{}, SignedHeaders={}, Signature={}",
                    store.key.id, credential_scope(store, time), header_names(headers),
                    signature_v4(store, time, request.method, url.target, headers, payload_hash)));
    request.redirects = false;
}

std::string presigned_url(const std::string& url, const S3Store& store, std::int64_t now,
                          std::chrono::seconds valid) {
    const UrlText parts = split_url(url).value();
    const std::string time = amz_date(now);
    std::string target =
        fmt::format("{}?X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential={}&X-Amz-Date={}&X-Amz-Expires={}",
                    parts.target, percent_encoded(store.key.id + "/" + credential_scope(store, time)), time,
                    valid.count());
    if (!store.key.session_token.empty())
        target += "&X-Amz-Security-Token=" + percent_encoded(store.key.session_token);
    target += "&X-Amz-SignedHeaders=host";
    const SignedHeaders headers{{"host", host_header(parts)}};
    return fmt::format("{}{}&X-Amz-Signature={}", parts.server, target,
                       signature_v4(store, time, "GET", target, headers, "UNSIGNED-PAYLOAD"));
}

}  // namespace shoal::sources
