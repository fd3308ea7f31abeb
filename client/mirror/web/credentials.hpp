#pragma once

#include <string>
#include <string_view>

namespace shoal::mirror {

/// What a client has given the mirror for one upstream.
struct Credentials {
    enum class Kind {
        kNone,           ///< it has not answered a challenge yet
        kHeader,         ///< `value` is an Authorization header, which is passed on
        kAnonymous,      ///< it has answered a challenge without credentials
        kBasic,          ///< `value` is USER:PASSWORD in base64
        kIdentityToken,  ///< `value` is an OAuth 2 refresh token
    };
    Kind kind = Kind::kNone;
    std::string value{};

    [[nodiscard]] bool is_anonymous() const { return kind == Kind::kNone || kind == Kind::kAnonymous; }
    bool operator==(const Credentials&) const = default;
};

/// Returns the mirror's token for these credentials. It contains them, so that the mirror can get the
/// upstream's tokens whenever it needs them, also after a restart.
/// @param credentials  anonymous, Basic or an identity token
std::string mirror_token(const Credentials& credentials, std::string_view upstream);
/// Reads an Authorization header. The mirror's token for another upstream counts as no header.
Credentials credentials_of(std::string_view authorization, std::string_view upstream);

}  // namespace shoal::mirror
