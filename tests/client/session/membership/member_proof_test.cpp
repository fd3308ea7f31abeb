#include "client/session/membership/member_proof.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/text/hex.hpp"

namespace shoal::client {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

ConnectionEnds between(std::uint8_t caller, std::uint8_t listener) {
    return {{std::string(20, 'a'), {IpAddress::v4({10, 0, 0, caller}), 40000}},
            {std::string(20, 'b'), {IpAddress::v4({10, 0, 0, listener}), 6881}}};
}

// Hosts of different releases must agree on these bytes. They were computed with Python's hmac module.
TEST(MemberProof, HasTheDocumentedFormat) {
    EXPECT_EQ(hex(member_proof({"key"}, between(1, 2), Prover::kCaller)),
              "55f4442ca18019ca3e6e068872249f10ea9d89510996cbf33dc100652c4a5e19");
}

TEST(MemberProof, ShowsTheKeysThatBothHave) {
    const std::string proof = member_proof({"new", "old"}, between(1, 2), Prover::kCaller);
    EXPECT_THAT(proven_keys(proof, {"old", "older"}, between(1, 2), Prover::kCaller), ElementsAre("old"));
    EXPECT_THAT(proven_keys(proof, {"other"}, between(1, 2), Prover::kCaller), IsEmpty());
    EXPECT_THAT(proven_keys("", {"old"}, between(1, 2), Prover::kCaller), IsEmpty());
    EXPECT_THAT(proven_keys(proof.substr(0, 15), {"new"}, between(1, 2), Prover::kCaller), IsEmpty());
}

TEST(MemberProof, CannotBeReflectedOrReplayed) {
    const std::string proof = member_proof({"key"}, between(1, 2), Prover::kListener);
    EXPECT_THAT(proven_keys(proof, {"key"}, between(1, 2), Prover::kCaller), IsEmpty());
    ConnectionEnds later = between(1, 2);
    later.caller.peer_id.back() = 'z';
    EXPECT_THAT(proven_keys(proof, {"key"}, later, Prover::kListener), IsEmpty());
}

TEST(MemberProof, SurvivesAddressTranslationAtOneEndButNoRelay) {
    const std::string proof = member_proof({"key"}, between(1, 2), Prover::kCaller);
    EXPECT_THAT(proven_keys(proof, {"key"}, between(9, 2), Prover::kCaller), ElementsAre("key"));
    EXPECT_THAT(proven_keys(proof, {"key"}, between(1, 9), Prover::kCaller), ElementsAre("key"));
    EXPECT_THAT(proven_keys(proof, {"key"}, between(2, 3), Prover::kCaller), IsEmpty());
}

}  // namespace
}  // namespace shoal::client
