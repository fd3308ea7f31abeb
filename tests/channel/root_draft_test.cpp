#include "channel/root_draft.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/channel/channel_fixture.hpp"

namespace shoal::channel {
namespace {

using test::expect_only;
using test::key;
using test::plain_root;
using test::refusal;
using testing::ElementsAre;
using testing::HasSubstr;

/// Two of the keys 1, 3 and 4 sign it.
Root shared_root() {
    Root root = plain_root();
    root.root_keys = {key(1).public_key(), key(3).public_key(), key(4).public_key()};
    root.threshold = 2;
    return root;
}

RootDraft read_back(const RootDraft& draft) {
    return {draft.write(), "it"};
}

/// What a follower would say of the file.
std::string refused_as_a_channel(const RootDraft& draft) {
    return refusal([&] { read_signed_root(draft.write(), "it"); });
}

TEST(RootDraft, IsSignedByOneKeyAfterTheOther) {
    RootDraft draft(shared_root(), std::nullopt);
    draft.sign(key(3));
    draft = read_back(draft);
    EXPECT_FALSE(draft.complete());
    ASSERT_EQ(draft.signers().size(), 1u);
    EXPECT_EQ(draft.signers().front().there, 1);
    EXPECT_EQ(draft.signers().front().needed, 2);
    EXPECT_THAT(draft.signers().front().others, ElementsAre(key(1).public_key(), key(4).public_key()));
    EXPECT_THAT(refused_as_a_channel(draft), HasSubstr("'shoal channel sign FILE --root KEY.key'"));
    draft.sign(key(3));
    EXPECT_FALSE(draft.complete()) << "one key that signs twice is one key";
    draft.sign(key(1));
    EXPECT_TRUE(draft.complete());
    const SignedRoot done = read_signed_root(draft.write(), "it");
    EXPECT_EQ(done.signatures.size(), 2u);
    EXPECT_EQ(write_signed_root(done), draft.write());
    RootDraft more = read_back(draft);
    more.sign(key(4));
    EXPECT_EQ(read_signed_root(more.write(), "it").signatures.size(), 3u);
}

TEST(RootDraft, TakesTheOldRootAlongUntilItsKeysHaveSigned) {
    const SignedRoot first = sign_root(shared_root(), {key(1), key(3)});
    Root next = plain_root();
    next.version = 2;
    next.root_keys = {key(5).public_key()};
    RootDraft draft(next, first);
    draft.sign(key(5));
    EXPECT_FALSE(draft.complete());
    EXPECT_THAT(refused_as_a_channel(draft), HasSubstr("'shoal channel sign FILE --root KEY.key'"));
    draft = read_back(draft);
    draft.sign(key(4));
    draft = read_back(draft);
    ASSERT_EQ(draft.signers().size(), 2u);
    EXPECT_EQ(draft.signers().back().version, 1);
    EXPECT_EQ(draft.signers().back().there, 1);
    draft.sign(key(3));
    EXPECT_TRUE(draft.complete());
    check_successor(first, read_signed_root(draft.write(), "it"));
}

TEST(RootDraft, RefusesForeignKeysAndRoots) {
    const SignedRoot first = sign_root(plain_root(), {key(1)});
    RootDraft draft(plain_root(), std::nullopt);
    EXPECT_THAT(refusal([&] { draft.sign(key(2)); }), HasSubstr("not a root key of 'camera/latest'"))
        << "a publisher's";
    EXPECT_THAT(refusal([&] { RootDraft(plain_root(), first); }),
                HasSubstr("the current root is 1, so the next one must be 2"));
    Root other = plain_root();
    other.version = 2;
    other.name = "camera/other";
    EXPECT_THAT(refusal([&] { RootDraft(other, first); }),
                HasSubstr("expected a root of channel 'camera/latest'"));
}

TEST(RootDraft, EveryChangedBitIsRefused) {
    Root next = shared_root();
    next.version = 2;
    RootDraft draft(next, sign_root(plain_root(), {key(1)}));
    draft.sign(key(1));
    expect_only(draft.write(), [](std::string_view bytes) { RootDraft(bytes, "it"); });
}

}  // namespace
}  // namespace shoal::channel
