#include "channel/head.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/channel/channel_fixture.hpp"

namespace shoal::channel {
namespace {

using test::expect_only;
using test::key;
using test::plain_root;
using test::refusal;
using test::signed_head;
using testing::HasSubstr;
using testing::StartsWith;

TEST(Head, SurvivesItsBytes) {
    const SignedHead made = signed_head(43);
    const SignedHead read = read_head(write_head(made), "it");
    EXPECT_EQ(read.head, made.head);
    EXPECT_EQ(write_head(read), write_head(made));
    EXPECT_EQ(head_problem(read, plain_root()), "");
}

TEST(Head, IsAMutableItemWithTheChannelAsItsSalt) {
    const std::string bytes = write_head(signed_head(43));
    EXPECT_THAT(bytes, StartsWith("d1:k32:"));
    EXPECT_THAT(bytes, HasSubstr("4:salt13:camera/latest3:seqi43e3:sig64:"));
    EXPECT_THAT(bytes, HasSubstr("1:vd6:digest32:"));
    const std::string value = bytes.substr(bytes.find("1:vd") + 3, bytes.size() - bytes.find("1:vd") - 4);
    EXPECT_TRUE(ed25519_verify("4:salt13:camera/latest3:seqi43e1:v" + value, signed_head(43).signature,
                               key(2).public_key().key));
}

TEST(Head, NamesTheTorrentForStandardClients) {
    Head head = signed_head(43).head;
    head.info_hash.emplace().fill('h');
    const std::string bytes = write_head(sign_head(head, key(2)));
    EXPECT_THAT(bytes, HasSubstr("2:ih20:hhhhhhhhhhhhhhhhhhhh7:release"));
    EXPECT_EQ(read_head(bytes, "it").head, head);
    Ed25519Public public_key{};
    public_key.fill(0xab);
    EXPECT_EQ(magnet_of(public_key, "a/b"),
              "magnet:?xs=urn:btpk:abababababababababababababababababababababababab"
              "abababababababab&s=612f62");
}

TEST(Head, IsSmallEnoughForTheDhtAtItsLargest) {
    Head head;
    head.channel = std::string(64, 'a');
    head.sequence = head.release = head.expires = 9223372036854775807;
    head.info_hash.emplace();
    head.wave.emplace();
    head.wave->share = kBuckets;
    head.wave->others.emplace().number = head.release;
    for (char letter = 'a'; letter < 'a' + static_cast<char>(kMostLabels); ++letter)
        head.wave->labels.emplace_back(kMaxLabelBytes, letter);
    const std::string bytes = write_head(sign_head(head, key(2)));
    EXPECT_LT(bytes.size(), kMaxHeadBytes);
    EXPECT_EQ(read_head(bytes, "it").head, head);
}

TEST(Head, EveryChangedBitIsRefused) {
    const Root root = plain_root();
    Head with_wave = signed_head(43).head;
    with_wave.wave = Wave{1000, {"canary"}, ReleaseName{42, {}}};
    Head first = signed_head(1).head;
    first.wave = Wave{0, {"canary"}, {}};
    first.info_hash.emplace();
    for (const SignedHead& head : {signed_head(43), sign_head(with_wave, key(2)), sign_head(first, key(2))}) {
        expect_only(write_head(head), [&](std::string_view bytes) {
            if (!head_problem(read_head(bytes, "it"), root).empty())
                throw Error(ExitCode::kRefused, "it", "is wrong");
        });
    }
}

TEST(Head, NeedsAHeadKeyAndItsOwnChannel) {
    EXPECT_THAT(head_problem(signed_head(1, 1), plain_root()), HasSubstr("is not authorized to sign heads"));
    Root other = plain_root();
    other.name = "camera/other";
    EXPECT_THAT(head_problem(signed_head(1), other), HasSubstr("not to 'camera/other'"));
    SignedHead stolen = signed_head(1, 1);
    stolen.key = key(2).public_key().key;
    EXPECT_THAT(head_problem(stolen, plain_root()), HasSubstr("signature is invalid"));
}

TEST(Head, RefusesWhatMakesNoSense) {
    EXPECT_THAT(refusal([] { signed_head(0); }, ExitCode::kUsage), HasSubstr("sequence"));
    EXPECT_THAT(refusal([] { read_head(std::string(1000, 'd'), "it"); }), HasSubstr("too large"));
    const auto refused = [](const Wave& wave) {
        Head head = signed_head(1).head;
        head.wave = wave;
        return refusal([&] { sign_head(head, key(2)); }, ExitCode::kUsage);
    };
    EXPECT_THAT(refused({kBuckets + 1, {}, ReleaseName()}), HasSubstr("percentage"));
    EXPECT_THAT(refused({0, {"b", "a"}, {}}), HasSubstr("not sorted"));
    EXPECT_THAT(refused({0, {"a b"}, {}}), HasSubstr("may contain only letters"));
    EXPECT_THAT(refused({0, {}, ReleaseName{0, {}}}), HasSubstr("no release for the hosts outside it"));
}

}  // namespace
}  // namespace shoal::channel
