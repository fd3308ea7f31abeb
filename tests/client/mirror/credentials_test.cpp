#include <gmock/gmock.h>

#include "client/mirror/web/failure.hpp"
#include "client/mirror/web/upstream_tokens.hpp"

namespace shoal::mirror {
namespace {

using Kind = Credentials::Kind;

fetch::HttpHead challenge_at(std::string url, std::string header) {
    fetch::HttpHead head;
    head.url = std::move(url);
    head.fields["www-authenticate"] = std::move(header);
    return head;
}

TEST(MirrorCredentials, ATokenOpensOnlyForItsUpstream) {
    for (const Credentials& credentials :
         {Credentials{Kind::kBasic, "YTpi"}, Credentials{Kind::kIdentityToken, "a.b c"}}) {
        const std::string header = "Bearer " + mirror_token(credentials, "a.example");
        EXPECT_EQ(credentials_of(header, "a.example"), credentials);
        EXPECT_EQ(credentials_of(header, "b.example"), Credentials());
    }
    EXPECT_EQ(credentials_of("Bearer " + mirror_token({}, ""), "a.example").kind, Kind::kAnonymous);
    EXPECT_EQ(credentials_of("Bearer other", "a.example"), (Credentials{Kind::kHeader, "Bearer other"}));
    EXPECT_EQ(credentials_of("Bearer " + mirror_token({Kind::kBasic, "YTpi\r\nX: y"}, "a"), "a"),
              Credentials());
}

TEST(MirrorCredentials, TokenRequests) {
    const std::string header = R"(Bearer realm="https://t/?a=1",service="s",scope="repository:other:pull")";
    EXPECT_EQ(token_request(challenge_at("https://r/v2/", header), "app", {}).value().url,
              "https://t/?a=1&service=s&scope=repository%3Aapp%3Apull");
    EXPECT_THAT(token_request(challenge_at("https://r/v2/app/tags/list", header), "app", {}).value().url,
                testing::HasSubstr("other"));
    EXPECT_FALSE(token_request(challenge_at("https://r/v2/", "Basic"), "app", {}));
    EXPECT_THROW(token_request(challenge_at("https://r/v2/", R"(Bearer realm="http://t/")"), "app", {}),
                 HttpError);
}

TEST(MirrorCredentials, AGrantEndsBeforeItsToken) {
    using std::chrono::seconds;
    Grants grants;
    const std::string key = Grants::key("https://r", "app", {Kind::kBasic, "YTpi"});
    grants.add(key, sources::parse_grant(R"({"token": "", "access_token": "t", "expires_in": 300})").value(),
               {});
    EXPECT_EQ(grants.find(key, Grants::Time(seconds(200))), "Bearer t");
    EXPECT_FALSE(grants.find(key, Grants::Time(seconds(299))));
    EXPECT_FALSE(grants.find(Grants::key("https://r", "app", {Kind::kAnonymous}), {}));
    EXPECT_FALSE(sources::parse_grant("<html>"));
}

}  // namespace
}  // namespace shoal::mirror
