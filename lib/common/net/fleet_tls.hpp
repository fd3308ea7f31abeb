#pragma once

#include <string>
#include <string_view>

#include "common/net/url.hpp"

/// What the clients of a fleet's tracker share about its TLS, whether they use libcurl or libtorrent.
namespace shoal::fleet_tls {

/// The subject of the certificate that a tracker derives from the fleet's secrets.
inline constexpr std::string_view kTrackerSubject = "shoal fleet tracker";

/// Returns the https:// URL with the host and port of an http:// one, and any other URL as it is.
inline std::string over_tls(std::string_view url) {
    const auto parts = split_url(url);
    if (!parts || parts->scheme != "http") return std::string(url);
    const std::string_view host = parts->authority;
    const bool has_port = !host.ends_with(']') && host.contains(':');
    return "https://" + std::string(host) + (has_port ? "" : ":80") + std::string(parts->target);
}

/// The host of a URL from the fleet file, without brackets.
inline std::string_view host_of(std::string_view url) {
    const std::string_view host = split_url(url).value().authority;
    return host.starts_with('[') ? host.substr(1, host.find(']') - 1) : host.substr(0, host.find(':'));
}

/// Why a handshake with the tracker has failed.
struct Failure {
    std::string_view cause;
    std::string_view advice;
};

inline constexpr Failure kOtherSecret{"the tracker has none of the secrets in this host's fleet file",
                                      "copy the current fleet file to this host and to the tracker"};
inline constexpr Failure kOtherCertificate{
    "the server's certificate is not the fleet's, so it is a proxy that terminates TLS, or another program",
    "check the address; the fleet file must name such a proxy by an https:// URL"};
inline constexpr Failure kPlainHttp{
    "the server answers without TLS, so it is an HTTP proxy, another program, or a tracker that is too old "
    "or has no fleet file",
    "start a current tracker with the fleet file, as 'shoal fleet join' does; a proxy needs a certificate "
    "and an https:// URL"};
inline constexpr Failure kNoTls{
    "the program on that port does not complete a TLS handshake",
    "check the address, and that the tracker is up to date and has the fleet file"};

}  // namespace shoal::fleet_tls
