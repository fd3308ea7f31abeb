#include "sources/s3_object.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>

#include "common/base/error.hpp"
#include "sources/content_source.hpp"

namespace shoal::sources {
namespace {

using testing::HasSubstr;
using testing::Not;

/// Variables of AWS's tools for the length of a test, all others of them unset.
class Environment {
  public:
    explicit Environment(std::initializer_list<std::pair<const char*, const char*>> values) {
        for (const char* name : kNames) ::unsetenv(name);
        for (const char* file : {"AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE"})
            ::setenv(file, "/dev/null", 1);
        for (const auto& [name, value] : values) ::setenv(name, value, 1);
    }
    ~Environment() {
        for (const char* name : kNames) ::unsetenv(name);
    }

  private:
    static constexpr const char* kNames[] = {
        "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL",  "AWS_REGION",
        "AWS_DEFAULT_REGION",  "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY",
        "AWS_SESSION_TOKEN",   "AWS_CONFIG_FILE",   "AWS_SHARED_CREDENTIALS_FILE"};
};

std::string refused(const std::string& url) {
    try {
        open_source(url, {}, false);
    } catch (const Error& error) {
        EXPECT_EQ(error.code(), ExitCode::kUsage);
        return error.what();
    }
    return "taken";
}

TEST(ObjectUrl, IsTheStoresOwn) {
    S3Store store;
    const S3Object object = parse_s3_url("s3://models/nightly/model v2+.bin");
    EXPECT_EQ(object_url(object, store),
              "https://models.s3.us-east-1.amazonaws.com/nightly/model%20v2%2B.bin");
    EXPECT_EQ(object_url({"my.models", "a"}, store), "https://s3.us-east-1.amazonaws.com/my.models/a");
    store.endpoint = "http://127.0.0.1:9000/";
    EXPECT_EQ(object_url(object, store), "http://127.0.0.1:9000/models/nightly/model%20v2%2B.bin");
    store.endpoint = "minio:9000";
    EXPECT_THROW(object_url(object, store), Error);
    for (const char* wrong : {"s3://", "s3://bucket", "s3://bucket/", "s3:///key", "s3://bucket/folder/",
                              "s3://user@host/key", "http://a/b"})
        EXPECT_THROW(parse_s3_url(wrong), Error) << wrong;
}

TEST(ObjectUrl, FollowsTheAddressingStyleAndThePartition) {
    const auto url = [](const char* endpoint, const char* style, const char* region,
                        const char* bucket = "b") {
        S3Store store;
        store.endpoint = endpoint;
        store.addressing_style = style;
        store.region = region;
        return object_url({bucket, "k"}, store);
    };
    EXPECT_EQ(url("https://store:9000/", "virtual", "x"), "https://b.store:9000/k");
    EXPECT_EQ(url("https://store", "auto", "x"), "https://store/b/k");
    EXPECT_EQ(url("https://store", "virtual", "x", "a.b"), "https://store/a.b/k");
    EXPECT_EQ(url("http://10.0.0.1:9000", "virtual", "x"), "http://10.0.0.1:9000/b/k");
    EXPECT_EQ(url("", "path", "eu-west-1"), "https://s3.eu-west-1.amazonaws.com/b/k");
    EXPECT_EQ(url("", "", "cn-north-1"), "https://b.s3.cn-north-1.amazonaws.com.cn/k");
    EXPECT_EQ(url("", "", "eusc-de-east-1"), "https://b.s3.eusc-de-east-1.amazonaws.eu/k");
}

TEST(Store, IsNamedAsAwsToolsNameIt) {
    {
        const Environment environment{{"AWS_ENDPOINT_URL", "http://minio:9000"},
                                      {"AWS_DEFAULT_REGION", "eu-1"}};
        const S3Store store = s3_store_of_environment();
        EXPECT_EQ(store.endpoint, "http://minio:9000");
        EXPECT_EQ(store.region, "eu-1");
        EXPECT_EQ(store.key.id, "");
    }
    {
        const Environment environment{{"AWS_ACCESS_KEY_ID", "only one half"}};
        EXPECT_THROW(s3_store_of_environment(), Error);
    }
}

TEST(OpenSource, IsAUrlThatAManifestCanName) {
    const Environment environment{};
    EXPECT_EQ(open_source("https://a/b", {}, false)->path(), "");
    EXPECT_EQ(open_source("s3://a/b", {}, false)->path(), "");
    EXPECT_EQ(open_source("/srv/s3", {}, false)->path(), "/srv/s3");
    EXPECT_EQ(open_source("https://files/a/model%20v2.bin?token=x/y", {}, false)->name(), "model v2.bin");
    EXPECT_THAT(refused("http://"), HasSubstr("has no host"));
    EXPECT_THAT(refused("http://host/folder/"), HasSubstr("refers to a directory"));
    EXPECT_THAT(refused("http://host/a#b"), HasSubstr("has a fragment"));
    const std::string secret = refused("http://ops:secret@host/a");
    EXPECT_THAT(secret, HasSubstr("the manifest would publish"));
    EXPECT_THAT(secret, Not(HasSubstr("secret@")));
}

TEST(OpenSource, IsSignedOnlyWhereThereIsAKey) {
    {
        const Environment environment{};
        EXPECT_THROW(open_source("s3://b/k", {"", "", std::chrono::hours(1)}, false), Error);
    }
    const Environment environment{{"AWS_ACCESS_KEY_ID", "id"}, {"AWS_SECRET_ACCESS_KEY", "secret"}};
    EXPECT_NO_THROW(open_source("s3://b/k", {"http://s", "hall-1", std::chrono::days(7)}, false));
    EXPECT_THROW(open_source("s3://b/k", {"http://s:1", "", std::chrono::hours(1)}, false), Error)
        << "hosts ask without the port, which is signed";
    EXPECT_THROW(open_source("s3://b/k", {"", "", std::chrono::hours(8 * 24)}, false), Error);
    EXPECT_THROW(open_source("s3://b/k", {"", "", std::chrono::milliseconds(999)}, false), Error);
    EXPECT_THROW(open_source("https://b/k", {"", "", std::chrono::hours(1)}, false), Error);
}

}  // namespace
}  // namespace shoal::sources
