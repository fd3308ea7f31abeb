#include <gmock/gmock.h>

#include "client/mirror/web/failure.hpp"
#include "client/mirror/web/upstream_choice.hpp"

namespace shoal::mirror {
namespace {

/// Returns "URL REPOSITORY", or the status of the refusal.
std::string choice_for(const std::vector<std::string>& configured, std::string_view repository,
                       std::string_view client = "127.0.0.1") try {
    const auto upstreams = parse_upstreams(configured);
    const std::string url = UpstreamChoice(upstreams, IpAddress::parse(client).value())
                                .take_registry(repository, "docker.io")
                                .url;
    return url + ' ' + std::string(repository);
} catch (const HttpError& refusal) {
    return std::to_string(refusal.status);
}

TEST(UpstreamChoice, TheOnlyUpstreamNeedsNoNameButGetsNothingOfAnotherHost) {
    EXPECT_EQ(choice_for({"https://a.example"}, "team/app"), "https://a.example team/app");
    EXPECT_EQ(choice_for({"https://a.example"}, "app.v2"), "https://a.example app.v2");
    EXPECT_EQ(choice_for({"https://a.example"}, "a.example/b.example/app"),
              "https://a.example b.example/app");
    for (const char* other : {"b.example/app", "b:5000/app", "localhost/app", "b%2eexample/app"})
        EXPECT_EQ(choice_for({"https://a.example"}, other), "404") << other;
}

TEST(UpstreamChoice, AmongSeveralARequestWithoutANameIsForDockerHub) {
    EXPECT_EQ(choice_for({"https://a.example", "https://docker.io"}, "library/app"),
              "https://registry-1.docker.io library/app");
    EXPECT_EQ(choice_for({"https://a.example", "*"}, "library/app"),
              "https://registry-1.docker.io library/app");
    EXPECT_EQ(choice_for({"https://a.example", "https://b.example"}, "library/app"), "404");
}

TEST(UpstreamChoice, AnyRegistryIsForLocalClientsOnly) {
    const std::vector<std::string> upstreams{"*", "own=http://127.0.0.1:5000"};
    EXPECT_EQ(choice_for(upstreams, "b.example:444/app", "::1"), "https://b.example:444 app");
    EXPECT_EQ(choice_for(upstreams, "10.1.2.3/app"), "https://10.1.2.3 app");
    EXPECT_EQ(choice_for(upstreams, "b.example/app", "10.0.0.2"), "403");
    EXPECT_EQ(choice_for(upstreams, "own/app", "10.0.0.2"), "http://127.0.0.1:5000 app");
    EXPECT_EQ(choice_for(upstreams, "*/app"), "404");
}

TEST(UpstreamChoice, AnyRegistryExcludesLoopbackAndLinkLocalAddresses) {
    for (const std::string name :
         {"localhost", "LOCALHOST.:443", "a.localhost", "127.0.0.2", "0x7f.1", "2130706433:443", "0.0.0.0",
          "169.254.1.1", "[::1]", "a.example@127.0.0.1", "a.example%2f"})
        EXPECT_EQ(choice_for({"*"}, name + "/app"), "403") << name;
    for (const char* url :
         {"http://a.example/", "https://[fe80::1]/", "https://[::ffff:127.0.0.1]/", "https://[::]/"})
        EXPECT_FALSE(is_permitted_url(url)) << url;
    EXPECT_FALSE(is_permitted_address(IpAddress::parse("febf::1").value()));
    EXPECT_TRUE(is_permitted_address(IpAddress::parse("fd00::1").value()));
}

TEST(UpstreamChoice, AHubIsAlwaysConfigured) {
    const auto upstreams = parse_upstreams({"*", "https://hub.example"});
    const UpstreamChoice choice(upstreams, IpAddress::parse("127.0.0.1").value());
    std::string_view path = "org/model";
    EXPECT_EQ(choice.take_hub(path).name, "hub.example");
    path = "other.example/org/model";
    EXPECT_THROW(choice.take_hub(path), HttpError);
}

}  // namespace
}  // namespace shoal::mirror
