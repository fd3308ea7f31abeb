#include "common/posix/wake_event.hpp"

#include <gtest/gtest.h>

#include <cerrno>
#include <chrono>
#include <thread>

namespace shoal {
namespace {

using namespace std::chrono_literals;

TEST(WakeEvent, CountsSeveralSignalsAsOne) {
    const WakeEvent event;
    EXPECT_FALSE(event.take());
    event.signal();
    event.signal();
    EXPECT_TRUE(event.take());
    EXPECT_FALSE(event.take());
}

TEST(WakeEvent, EndsAWaitAndStaysUntilItIsTaken) {
    const WakeEvent event;
    const std::jthread other([&] { event.signal(); });
    event.wait_for(60s);
    event.wait_for(60s);
    EXPECT_TRUE(event.take());
}

TEST(WakeEvent, WaitsForAnotherDescriptorToo) {
    const WakeEvent event;
    const WakeEvent other;
    other.signal();
    event.wait_for(60s, other.file_descriptor());
    EXPECT_FALSE(event.take());
}

TEST(WakeEvent, LeavesErrnoToTheCodeThatASignalInterrupts) {
    const WakeEvent event;
    errno = EPIPE;
    event.signal();
    EXPECT_EQ(errno, EPIPE);
}

}  // namespace
}  // namespace shoal
