#include "client/torrent/promised_space.hpp"

#include <gtest/gtest.h>

#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

class Promises : public testing::Test {
  protected:
    /// Two such promises do not fit together, whatever other programs write meanwhile.
    std::shared_ptr<PromisedSpace::Promise> reserve(PromisedSpace::Promise wanted = {}) {
        wanted.bytes = FreeSpace::of(folder_.path())->bytes() / 3 * 2;
        return space_.reserve(std::move(wanted), folder_.path(), "content", "free some space");
    }

    test::TemporaryFolder folder_;
    PromisedSpace space_;
};

TEST_F(Promises, CountUntilTheyAreDropped) {
    auto first = reserve();
    EXPECT_THROW(reserve(), NoSpaceError);
    first.reset();
    EXPECT_NO_THROW(reserve());
}

TEST_F(Promises, CountOnlyWhatIsLeft) {
    const auto first = reserve();
    first->shrink(1);
    EXPECT_NO_THROW(reserve());
}

TEST_F(Promises, AreMeasuredBeforeTheyCauseARefusal) {
    const auto first = reserve({.measure = [] { return 1; }});
    EXPECT_NO_THROW(reserve());
    EXPECT_EQ(first->bytes, 1U);
}

TEST_F(Promises, DoNotHoldUpAnUrgentDownload) {
    const auto first = reserve();
    EXPECT_NO_THROW(reserve({.is_urgent = true}));
}

}  // namespace
}  // namespace shoal::client
