#include "sources/s3_signature.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <optional>
#include <utility>
#include <vector>

#include "common/http/server.hpp"
#include "sources/remote_file.hpp"

namespace shoal::sources {
namespace {

// The key, the time and the signatures are those of the examples in the Amazon S3 API Reference,
// "Authenticating Requests (AWS Signature Version 4)".
constexpr std::int64_t kExampleTime = 1369353600;  // 2013-05-24 00:00 UTC

S3Store example_store(const std::string& session_token = {}) {
    S3Store store;
    store.key = {"AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", session_token};
    return store;
}

std::vector<std::string> signed_headers(const std::string& url, std::vector<std::string> headers = {},
                                        const std::string& session_token = {}) {
    fetch::HttpRequest request;
    request.url = url;
    request.headers = std::move(headers);
    sign_request(request, example_store(session_token), kExampleTime);
    return request.headers;
}

TEST(SignRequest, MatchesTheExampleForAnObject) {
    EXPECT_THAT(
        signed_headers("https://examplebucket.s3.amazonaws.com/test.txt", {"Range: bytes=0-9"}),
        testing::UnorderedElementsAre(
            "Host: examplebucket.s3.amazonaws.com", "Range: bytes=0-9", "x-amz-date: 20130524T000000Z",
            "x-amz-content-sha256: e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
            "Authorization: AWS4-HMAC-SHA256 "
            "Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request, "
            "SignedHeaders=host;range;x-amz-content-sha256;x-amz-date, "
            "Signature=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41"));
}

TEST(SignRequest, MatchesTheExampleForAListing) {
    EXPECT_THAT(signed_headers("https://examplebucket.s3.amazonaws.com/?max-keys=2&prefix=J").back(),
                testing::EndsWith("=34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7"));
}

TEST(SignRequest, OmitsTheUserAndOnlyTheDefaultPortFromTheHost) {
    EXPECT_EQ(signed_headers("https://user:password@store:443/b/k"), signed_headers("https://store/b/k"));
    EXPECT_THAT(signed_headers("http://[::1]:80/b/k"), testing::Contains("Host: [::1]"));
    EXPECT_THAT(signed_headers("http://store:443/b/k"), testing::Contains("Host: store:443"));
    EXPECT_THAT(signed_headers("http://store:8080/b/k"), testing::Contains("Host: store:8080"));
}

TEST(SignRequest, CoversTheSessionToken) {
    const auto headers = signed_headers("https://store/b/k", {}, "a/token+=");
    EXPECT_THAT(headers, testing::Contains("x-amz-security-token: a/token+="));
    EXPECT_THAT(headers.back(), testing::HasSubstr(";x-amz-security-token, "));
}

TEST(PresignedUrl, IsThatOfTheSpecification) {
    EXPECT_EQ(
        presigned_url("https://examplebucket.s3.amazonaws.com/test.txt", example_store(), kExampleTime,
                      std::chrono::seconds(86400)),
        "https://examplebucket.s3.amazonaws.com/test.txt?X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential="
        "AKIAIOSFODNN7EXAMPLE%2F20130524%2Fus-east-1%2Fs3%2Faws4_request&X-Amz-Date=20130524T000000Z&"
        "X-Amz-Expires=86400&X-Amz-SignedHeaders=host&X-Amz-Signature="
        "aeeed9bbccd4d02ee5c0109b86d86835f995330da4c265957d157751f604d404");
}

/// A server that redirects /to/PATH to a base URL followed by /PATH. Any other response holds the request's
/// credentials and its other AWS headers.
class RedirectingStore {
  public:
    explicit RedirectingStore(const std::string& base) {
        http::ServerOptions options;
        options.listen = {Endpoint::parse("127.0.0.1:0").value()};
        server_.emplace(options, [this, base](const http::Request& request, http::Response& response) {
            if (request.path == "/busy" && !refused_.exchange(true)) response.status = 503;
            if (request.path.starts_with("/to/")) {
                response.status = 307;
                response.headers.emplace_back("Location", base + std::string(request.path.substr(3)));
                response.body = "redirected";
                return;
            }
            for (const char* name :
                 {"Authorization", "x-amz-security-token", "x-amz-date", "x-amz-content-sha256"})
                response.body += request.header(name);
        });
        server_->start();
    }

    [[nodiscard]] std::string url() const { return "http://" + server_->addresses().front().to_string(); }

    /// Each signature is made `step` seconds after the one before.
    [[nodiscard]] std::string get(const std::string& path, std::int64_t step = 0) const {
        std::int64_t now = kExampleTime;
        RemoteFile file{"the object", url() + path};
        file.authorize = [&](fetch::HttpRequest& request) {
            sign_request(request, example_store("token"), std::exchange(now, now + step));
        };
        return read_document(file, [] { return false; }).body;
    }

  private:
    std::atomic<bool> refused_ = false;
    std::optional<http::Server> server_;
};

TEST(SignedRedirect, ToAnotherServerCarriesNoCredentials) {
    const RedirectingStore other("");
    EXPECT_EQ(RedirectingStore(other.url()).get("/to/object"), "");
    EXPECT_EQ(RedirectingStore(other.url()).get("/to/to/object"), "");
    EXPECT_EQ(RedirectingStore(other.url().substr(std::string_view("http:").size())).get("/to/object"), "");
}

TEST(SignedRedirect, OnTheSameServerIsSignedForItsTarget) {
    const RedirectingStore store("");
    EXPECT_THAT(store.get("/object"), testing::HasSubstr("Signature="));
    EXPECT_EQ(store.get("/to/to/object"), store.get("/object"));
}

TEST(SignedRedirect, IsRefusedAfterTooManyOrToAnotherProtocol) {
    EXPECT_THROW((void)RedirectingStore("/to").get("/to/object"), Refused);
    EXPECT_THROW((void)RedirectingStore("other:").get("/to/object"), Refused);
}

TEST(SignedRetry, HasANewSignature) {
    EXPECT_THAT(RedirectingStore("").get("/busy", 3600), testing::HasSubstr("20130524T010000Z"));
}

}  // namespace
}  // namespace shoal::sources
