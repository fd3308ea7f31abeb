#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace shoal {

/// A URL as libcurl understands it, and therefore the server that a request goes to.
struct Url {
    std::string scheme;                 ///< in lower case
    std::string host;                   ///< in lower case; an IPv6 address has no brackets and no zone
    std::optional<std::uint16_t> port;  ///< only if the URL states it
    std::string path;                   ///< at least "/"; escapes and dot segments are kept
    bool has_credentials = false;
};

/// Parses SCHEME://HOST..., with any scheme. Returns nothing for other text. Link with shoal_url.
std::optional<Url> parse_url(std::string_view text);

/// The parts of a URL exactly as they were written (RFC 3986, appendix B).
struct UrlText {
    std::string_view scheme;
    std::string_view rest;       ///< everything after "://"
    std::string_view authority;  ///< [USER:PASSWORD@]HOST[:PORT]
    std::string_view server;     ///< SCHEME://AUTHORITY
    std::string_view target;     ///< the path, query and fragment; may be empty
};

/// Returns nothing if the text has no "://", and validates nothing. Use it where the spelling must be kept,
/// and for what libcurl rejects or rewrites: Redis URLs with several hosts, numeric bucket names, and
/// malformed URLs whose passwords must be hidden. It is inline so that the tracker does not load libcurl.
constexpr std::optional<UrlText> split_url(std::string_view text) {
    constexpr std::string_view kSeparator = "://";
    const std::size_t scheme_end = text.find(kSeparator);
    if (scheme_end == std::string_view::npos) return std::nullopt;
    const std::size_t begin = scheme_end + kSeparator.size();
    const std::size_t end = std::min(text.find_first_of("/?#", begin), text.size());
    return UrlText{text.substr(0, scheme_end), text.substr(begin), text.substr(begin, end - begin),
                   text.substr(0, end), text.substr(end)};
}

}  // namespace shoal
