#include "common/net/url.hpp"

#include <memory>

#include "common/net/libcurl.hpp"
#include "common/text/text.hpp"

namespace shoal {

std::optional<Url> parse_url(std::string_view text) {
    // libcurl would take the "a" of "http:///a" or "http:/a" for a host, and stop reading at a null byte.
    const auto written = split_url(text);
    if (!written || written->authority.empty() || text.contains('\0')) return std::nullopt;
    constexpr unsigned kFlags = CURLU_NON_SUPPORT_SCHEME | CURLU_PATH_AS_IS | CURLU_ALLOW_SPACE;
    const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> parsed(libcurl().url(), libcurl().url_cleanup);
    if (!parsed ||
        libcurl().url_set(parsed.get(), CURLUPART_URL, std::string(text).c_str(), kFlags) != CURLUE_OK)
        return std::nullopt;
    const auto part = [&parsed](CURLUPart which) {
        char* value = nullptr;
        if (libcurl().url_get(parsed.get(), which, &value, 0) != CURLUE_OK) return std::string();
        const std::unique_ptr<char, decltype(&curl_free)> owner(value, libcurl().free);
        return std::string(value);
    };
    Url url{part(CURLUPART_SCHEME), lower_case(part(CURLUPART_HOST)),
            parse_number<std::uint16_t>(part(CURLUPART_PORT)), part(CURLUPART_PATH),
            !part(CURLUPART_USER).empty() || !part(CURLUPART_PASSWORD).empty()};
    if (url.host.starts_with('[')) url.host = url.host.substr(1, url.host.size() - 2);
    return url;
}

}  // namespace shoal
