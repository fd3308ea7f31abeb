#include "common/net/url.hpp"

#include <gtest/gtest.h>

namespace shoal {
namespace {

TEST(Url, NormalizesTheSchemeAndHostButNotThePath) {
    const Url url = parse_url("HTTP://:secret@Files.Example:8080/a/../B%2f c?q#f").value();
    EXPECT_EQ(url.scheme, "http");
    EXPECT_EQ(url.host, "files.example");
    EXPECT_EQ(url.port, 8080);
    EXPECT_EQ(url.path, "/a/../B%2f c");
    EXPECT_TRUE(url.has_credentials);
}

TEST(Url, AcceptsAnySchemeAndIpv6) {
    const Url url = parse_url("udp://[fe80::1%25eth0]").value();
    EXPECT_EQ(url.host, "fe80::1");
    EXPECT_FALSE(url.port);
    EXPECT_EQ(url.path, "/");
    EXPECT_FALSE(parse_url("hf://org/model@main").value().has_credentials);
}

TEST(Url, RejectsTextWithoutAValidServer) {
    for (const char* text :
         {"", "host:80/a", "http://", "http:///a", "http:/a", "http://a:65536", "http://[::1"})
        EXPECT_FALSE(parse_url(text)) << text;
    EXPECT_FALSE(parse_url(std::string("http://a") + '\0' + "b"));
}

TEST(Url, SplittingKeepsTheSpelling) {
    const UrlText url = split_url("Redis://u:p@a:1,b:2?x/y").value();
    EXPECT_EQ(url.scheme, "Redis");
    EXPECT_EQ(url.rest, "u:p@a:1,b:2?x/y");
    EXPECT_EQ(url.authority, "u:p@a:1,b:2");
    EXPECT_EQ(url.server, "Redis://u:p@a:1,b:2");
    EXPECT_EQ(url.target, "?x/y");
    EXPECT_EQ(split_url("s3://123").value().authority, "123");
    EXPECT_FALSE(split_url("/a/path"));
}

}  // namespace
}  // namespace shoal
