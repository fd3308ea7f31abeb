#include "sources/s3_credentials.hpp"

#include <gtest/gtest.h>

#include <ctime>

namespace shoal::sources {
namespace {

std::string key_document(const std::string& more) {
    return R"({"Version": 1, "AccessKeyId": "id", "SecretAccessKey": "secret")" + more + "}";
}

TEST(ProcessKey, ExpiresAtTheTimeOfAnyZone) {
    constexpr std::time_t kNoon = 1'767'268'800;  // 2026-01-01
    for (const std::string time :
         {"12:00:00Z", "12:00:00.123456Z", "13:30:00+01:30", "04:00:00.5-0800", "12:00:00"}) {
        const auto key = parse_process_key(key_document(R"(, "Expiration": "2026-01-01T)" + time + '"'));
        EXPECT_EQ(key.value_or(ProcessKey()).expiry, std::chrono::system_clock::from_time_t(kNoon)) << time;
    }
    const ProcessKey lasting =
        parse_process_key(key_document(R"(, "SessionToken": null)")).value_or(ProcessKey());
    EXPECT_EQ(lasting.key.secret, "secret");
    EXPECT_FALSE(lasting.expiry);
}

TEST(ProcessKey, IsRefusedUnlessItIsComplete) {
    for (const std::string& output :
         {std::string(), std::string("[]"), std::string(R"({"Version": 1})"),
          key_document(R"(, "Version": 2)"), key_document(R"(, "Expiration": "soon")"),
          key_document(R"(, "SessionToken": "a\nb")")})
        EXPECT_FALSE(parse_process_key(output)) << output;
}

TEST(S3Credentials, AProgramThatHangsCanBeInterrupted) {
    S3Store store;
    store.key_program = {{"sleep", "1000"}, "sleep", "the test"};
    try {
        S3Credentials(store).renew([] { return true; });
        ADD_FAILURE() << "it has a key";
    } catch (const Error& error) {
        EXPECT_EQ(error.code(), ExitCode::kInterrupted);
    }
}

}  // namespace
}  // namespace shoal::sources
