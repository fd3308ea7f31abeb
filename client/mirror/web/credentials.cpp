#include "client/mirror/web/credentials.hpp"

#include <fmt/format.h>

#include "common/text/base64.hpp"
#include "common/text/text.hpp"

namespace shoal::mirror {

std::string mirror_token(const Credentials& credentials, std::string_view upstream) {
    if (credentials.is_anonymous()) return "shoal-anonymous";
    return fmt::format("shoal-{}.{}.{}",
                       credentials.kind == Credentials::Kind::kBasic ? "password" : "identity",
                       encode_base64(upstream), encode_base64(credentials.value));
}

Credentials credentials_of(std::string_view authorization, std::string_view upstream) {
    using Kind = Credentials::Kind;
    constexpr std::string_view kOwn = "Bearer shoal-";
    if (authorization.empty()) return {};
    if (!authorization.starts_with(kOwn)) return {Kind::kHeader, std::string(authorization)};
    authorization.remove_prefix(kOwn.size());
    const std::string_view kind = take_until(authorization, '.');
    if (kind == "anonymous") return {Kind::kAnonymous};
    if (take_until(authorization, '.') != encode_base64(upstream)) return {};
    const std::string value = decode_base64(authorization).value_or("");
    if (kind == "identity") return {Kind::kIdentityToken, value};
    // A password's value becomes a header, so it must be nothing but base64.
    const auto login = decode_base64(value);
    return kind == "password" && login ? Credentials{Kind::kBasic, encode_base64(*login)} : Credentials{};
}

}  // namespace shoal::mirror
