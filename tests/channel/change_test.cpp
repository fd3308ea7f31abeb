#include "channel/change.hpp"

#include <gtest/gtest.h>

#include "tests/channel/channel_fixture.hpp"

namespace shoal::channel {
namespace {

TEST(Change, CountsOnlyUnchangedAndWithAHeadKeyOfItsChannel) {
    const Root root = test::plain_root();
    const Change change{Change::Action::kRollout,
                        Change::State::kUndone,
                        {3, {3}},
                        ReleaseName{2, {2}},
                        2,
                        9,
                        "ci@runner",
                        "failed: gpu1"};
    const std::string bytes = sign_change(change, root.name, test::key(2));
    EXPECT_EQ(read_change(bytes, root), change);
    EXPECT_FALSE(read_change(sign_change(change, root.name, test::key(1)), root));
    EXPECT_FALSE(read_change(sign_change(change, "other", test::key(2)), root));
    for (std::size_t i = 0; i < bytes.size(); ++i) {
        std::string damaged = bytes;
        damaged[i] = static_cast<char>(damaged[i] ^ 1);
        EXPECT_FALSE(read_change(damaged, root)) << i;
    }
}

}  // namespace
}  // namespace shoal::channel
