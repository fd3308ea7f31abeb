#include <gmock/gmock.h>

#include "client/mirror/web/blob_response.hpp"
#include "client/mirror/web/upstream_tokens.hpp"

namespace shoal::mirror {
namespace {

TEST(MirrorParsing, Ranges) {
    EXPECT_EQ(parse_range("bytes=2-4", 10), (ByteRange{2, 5}));
    EXPECT_EQ(parse_range("bytes=2-18446744073709551615", 10), (ByteRange{2, 10}));
    EXPECT_EQ(parse_range("bytes=-20", 10), (ByteRange{0, 10}));
    for (const char* unsatisfiable : {"bytes=10-", "bytes=12-14", "bytes=-0"})
        EXPECT_EQ(parse_range(unsatisfiable, 10), (ByteRange{10, 10})) << unsatisfiable;
    for (const char* ignored :
         {"", "bytes=", "bytes=-", "bytes=3", "bytes=4-2", "bytes=0-1,3-4", "lines=1-2"})
        EXPECT_FALSE(parse_range(ignored, 10)) << ignored;
}

TEST(MirrorParsing, Challenges) {
    using sources::parse_bearer_challenge;
    using testing::Pair;
    EXPECT_THAT(parse_bearer_challenge(R"(bearer Realm="https://a/t?x=1", scope="r:a:pull,push",service=s)"),
                testing::ElementsAre(Pair("realm", "https://a/t?x=1"), Pair("scope", "r:a:pull,push"),
                                     Pair("service", "s")));
    EXPECT_TRUE(parse_bearer_challenge(R"(Basic realm="a")").empty());
}

TEST(MirrorParsing, UpstreamsWithAPath) {
    const auto root_of = [](const std::string& url) {
        const RegistryRoot root = registry_root(parse_upstreams({"own=" + url}).front().url);
        return root.api + ' ' + root.prefix;
    };
    EXPECT_EQ(root_of("https://a.example/v2/proxy/hub/"), "https://a.example/v2/ proxy/hub/");
    EXPECT_EQ(root_of("https://a.example/api/docker"), "https://a.example/api/docker/v2/ ");
    EXPECT_EQ(root_of("https://a.example/api/v2/docker/v2"), "https://a.example/api/v2/docker/v2/ ");
    EXPECT_EQ(root_of("https://v2/docker"), "https://v2/docker/v2/ ");
    EXPECT_THROW(parse_upstreams({"https://a.example/v2/proxy"}), Error);
}

TEST(MirrorParsing, ACacheWithAPathDoesNotStandForItsServer) {
    const auto upstreams = parse_upstreams({"docker.io=https://a.example/v2/hub", "https://a.example"});
    EXPECT_EQ(find_upstream(upstreams, "a.example")->url, "https://a.example");
}

TEST(MirrorParsing, Upstreams) {
    const auto upstreams = parse_upstreams({"https://docker.io/", "own=http://images.example:5000/v2/"});
    EXPECT_EQ(find_upstream(upstreams, "docker.io")->url, "https://registry-1.docker.io");
    EXPECT_EQ(find_upstream(upstreams, "images.example:5000")->url, "http://images.example:5000");
}

TEST(MirrorParsing, TheManifestThatAllVersionsMustDerive) {
    EXPECT_EQ((BlobId{"sha256:ab", 5}.manifest({}, "0")),
              "d4:infod6:lengthi5e4:name9:sha256-ab12:piece lengthi131072e6:pieces20:shoal: not yet "
              "known7:privatei1e14:shoal streamed1:0ee");
    EXPECT_EQ((BlobId{"", 1'000'000'000}.piece_size()), 1U << 20);
    EXPECT_EQ((BlobId{"", 70'000'000'000}.piece_size()), 4U << 20);
}

}  // namespace
}  // namespace shoal::mirror
