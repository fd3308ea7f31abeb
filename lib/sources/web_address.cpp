#include "sources/web_address.hpp"

#include <algorithm>
#include <array>

#include "common/text/text.hpp"

namespace shoal::sources {
namespace {

constexpr auto kSignatures = std::to_array<std::string_view>(
    {"signature", "x-amz-signature", "x-goog-signature", "x-oss-signature", "sig"});
constexpr auto kSignedPrefixes = std::to_array<std::string_view>({"x-amz-", "x-goog-", "x-oss-"});
constexpr auto kSignedParameters = std::to_array<std::string_view>({"signature",
                                                                    "expires",
                                                                    "awsaccesskeyid",
                                                                    "googleaccessid",
                                                                    "ossaccesskeyid",
                                                                    "security-token",
                                                                    "key-pair-id",
                                                                    "policy",
                                                                    "sig",
                                                                    "se",
                                                                    "st",
                                                                    "sp",
                                                                    "sv",
                                                                    "sr",
                                                                    "spr",
                                                                    "skoid",
                                                                    "sktid",
                                                                    "skt",
                                                                    "ske",
                                                                    "sks",
                                                                    "skv"});

}  // namespace

std::string without_signature(const std::string& url) {
    std::string_view query = url;
    std::string kept(take_until(query, '?'));
    char separator = '?';
    bool is_signed = false;
    for (const std::string_view parameter : split_at(query, '&')) {
        const std::string name = lower_case(parameter.substr(0, parameter.find('=')));
        is_signed = is_signed || std::ranges::count(kSignatures, name) > 0;
        if (std::ranges::count(kSignedParameters, name) > 0 ||
            std::ranges::any_of(kSignedPrefixes, [&](auto prefix) { return name.starts_with(prefix); }))
            continue;
        kept.append(1, separator).append(parameter);
        separator = '&';
    }
    return is_signed ? kept : url;
}

bool is_page_name(std::string_view name) {
    const std::string lower = lower_case(name);
    return lower.ends_with("html") || lower.ends_with(".htm");
}

bool is_page_text(std::string_view beginning) {
    constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
    if (beginning.starts_with(kByteOrderMark)) beginning.remove_prefix(kByteOrderMark.size());
    const std::string text = lower_case(trimmed(beginning));
    return text.starts_with('<') && (text.contains("<!doctype html") || text.contains("<html"));
}

}  // namespace shoal::sources
