#include "common/posix/poller.hpp"

#include <gmock/gmock.h>

#include <optional>
#include <system_error>

#include "common/posix/wake_event.hpp"

namespace shoal {
namespace {

TEST(Poller, ReportsAnOwnerUntilItsDescriptorIsReadOrClosed) {
    Poller poller;
    Poller outer;
    std::optional<WakeEvent> event(std::in_place);
    poller.add(event->file_descriptor(), 7);
    outer.add(poller.file_descriptor(), 1);
    EXPECT_TRUE(outer.ready().empty());
    event->signal();
    EXPECT_THAT(poller.ready(), testing::ElementsAre(7));
    EXPECT_THAT(poller.ready(), testing::ElementsAre(7));
    EXPECT_THAT(outer.ready(), testing::ElementsAre(1));
    event->take();
    EXPECT_TRUE(poller.ready().empty());
    event->signal();
    event.reset();
    EXPECT_TRUE(poller.ready().empty());
}

TEST(Poller, ReportsEachChangeOnce) {
    Poller poller;
    const WakeEvent event;
    poller.add(event.file_descriptor(), 7, Poller::Trigger::kChange);
    EXPECT_THAT(poller.ready(), testing::ElementsAre(7)) << "it is writable";
    event.signal();
    EXPECT_THAT(poller.ready(), testing::ElementsAre(7));
    EXPECT_TRUE(poller.ready().empty());
}

TEST(Poller, IgnoresOnlyANegativeDescriptor) {
    Poller poller;
    EXPECT_NO_THROW(poller.add(-1));
    EXPECT_THROW(poller.add(poller.file_descriptor()), std::system_error);
}

}  // namespace
}  // namespace shoal
