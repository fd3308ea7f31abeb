#include "client/daemon/rpc/gate.hpp"

#include <gtest/gtest.h>

#include "common/text/base64.hpp"

namespace shoal::daemon {
namespace {

GateRules rules() {
    GateRules rules;
    rules.session_id = "id";
    rules.owner = 1000;
    return rules;
}

GateRequest request() {
    GateRequest request;
    request.method = "POST";
    request.host = "127.0.0.1:9091";
    request.session_id = "id";
    request.user = LocalUser{1000, {100}};
    return request;
}

TEST(Gate, AsksForTheSessionId) {
    EXPECT_EQ(judge_rpc(rules(), request()).status, 200);
    GateRequest without = request();
    without.session_id = "";
    EXPECT_EQ(judge_rpc(rules(), without).status, 409);
    without.session_id = "idd";
    EXPECT_EQ(judge_rpc(rules(), without).status, 409);
}

TEST(Gate, KnowsItsNamesOnly) {
    GateRules named = rules();
    named.host_names = {"Seedbox.example"};
    GateRequest asked = request();
    for (const char* host : {"localhost", "LOCALHOST:9091", "localhost.", "10.0.0.1", "[::1]:9091",
                             "[fd00::1]", "seedbox.example:9091"}) {
        asked.host = host;
        EXPECT_EQ(judge_rpc(named, asked).status, 200) << host;
    }
    for (const char* host :
         {"", "evil.example", "127.0.0.1.evil.example", "localhost.evil.example", "[::1", ":9091"}) {
        asked.host = host;
        EXPECT_EQ(judge_rpc(named, asked).status, 421) << host;
    }
    named.local_socket = true;
    asked.host = "";
    EXPECT_EQ(judge_rpc(named, asked).status, 200);
}

TEST(Gate, RefusesWebPages) {
    GateRequest page = request();
    page.origin = "http://127.0.0.1:9091";
    EXPECT_EQ(judge_rpc(rules(), page).status, 403);
    page.origin = "null";
    EXPECT_EQ(judge_rpc(rules(), page).status, 403);
    page.origin = "";
    page.fetch_site = "cross-site";
    EXPECT_EQ(judge_rpc(rules(), page).status, 403);
    page.fetch_site = "none";
    EXPECT_EQ(judge_rpc(rules(), page).status, 200) << "typed into the address bar";
}

TEST(Gate, WantsTheCredentialsBeforeTheSessionId) {
    GateRules secret = rules();
    secret.credentials = "ann:pw";
    secret.token = "t0ken";
    GateRequest asked = request();
    asked.session_id = "";
    EXPECT_EQ(judge_rpc(secret, asked).status, 401) << "a stranger must not learn the session id";
    asked.session_id = "id";
    const std::string good = "Basic " + encode_base64("ann:pw");
    const std::string bad = "Basic " + encode_base64("ann:pW");
    const std::string longer = "Basic " + encode_base64("ann:pwann:pw");
    for (const std::string& authorization :
         {std::string("Basic !"), bad, longer, std::string("Bearer t0ke"), std::string("Bearer "),
          std::string("Basic "), std::string("Basic")}) {
        asked.authorization = authorization;
        EXPECT_EQ(judge_rpc(secret, asked).status, 401) << authorization;
    }
    for (const std::string& authorization : {good, std::string("bearer t0ken")}) {
        asked.authorization = authorization;
        EXPECT_EQ(judge_rpc(secret, asked).status, 200) << authorization;
    }
    asked.authorization = good;
    asked.host = "node1:9091";
    EXPECT_EQ(judge_rpc(secret, asked).status, 200) << "who has the credentials may call it by any name";
    asked.authorization = "";
    EXPECT_EQ(judge_rpc(secret, asked).status, 401);
}

TEST(Gate, ObeysTheOwnerRootAndTheGroup) {
    GateRules grouped = rules();
    grouped.group = 50;
    GateRequest asked = request();
    for (const LocalUser& user : {LocalUser{1000, {}}, LocalUser{0, {}}, LocalUser{1001, {100, 50}}}) {
        asked.user = user;
        EXPECT_EQ(judge_rpc(grouped, asked).status, 200) << user.id;
    }
    asked.user = LocalUser{1001, {0, 100}};
    EXPECT_EQ(judge_rpc(grouped, asked).status, 403);
    EXPECT_TRUE(judge_rpc(grouped, asked).may_wait);
    asked.user.reset();
    EXPECT_EQ(judge_rpc(grouped, asked).status, 403);
    EXPECT_FALSE(judge_rpc(grouped, asked).may_wait);
}

TEST(Gate, TheOwnerNeedsNoCredentialsOnTheSocket) {
    GateRules secret = rules();
    secret.token = "t0ken";
    secret.local_socket = true;
    GateRequest asked = request();
    EXPECT_EQ(judge_rpc(secret, asked).status, 200);
    asked.user = LocalUser{1001, {}};
    EXPECT_EQ(judge_rpc(secret, asked).status, 401);
    asked.authorization = "Bearer t0ken";
    EXPECT_EQ(judge_rpc(secret, asked).status, 200);
}

TEST(Gate, TakesOnlyTheRightVerb) {
    GateRequest asked = request();
    asked.method = "GET";
    EXPECT_EQ(judge_rpc(rules(), asked).status, 405);
    EXPECT_EQ(judge_page(rules(), asked).status, 200);
    EXPECT_EQ(judge_page(rules(), request()).status, 405);
}

}  // namespace
}  // namespace shoal::daemon
