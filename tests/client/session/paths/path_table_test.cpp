#include "client/session/paths/path_table.hpp"

#include <gtest/gtest.h>

namespace shoal::client {
namespace {

using namespace std::chrono_literals;

class PathTableTest : public testing::Test {
  protected:
    PathTable table;
    const Endpoint known = Endpoint::parse("10.1.0.2:6881").value();
    const Endpoint fast = Endpoint::parse("10.99.0.2:6881").value();
    PathTable::Clock::time_point now = PathTable::Clock::time_point() + 1h;
};

TEST_F(PathTableTest, ReplacesAnEndpointUntilThePathFails) {
    EXPECT_EQ(table.faster_than(known), std::nullopt);
    table.use(known, fast);
    EXPECT_EQ(table.faster_than(known), fast);
    EXPECT_EQ(table.replaced_by(fast), known);
    EXPECT_FALSE(table.is_confirmed(fast));
    table.confirm(fast);
    EXPECT_TRUE(table.is_confirmed(fast));
    table.fail(fast, now);
    EXPECT_EQ(table.faster_than(known), std::nullopt);
    EXPECT_EQ(table.replaced_by(fast), std::nullopt);
    EXPECT_FALSE(table.is_confirmed(fast));
}

TEST_F(PathTableTest, WaitsTwiceAsLongAfterEachFailureUntilThePathWorks) {
    for (const auto pause : {2s, 4s, 8s, 16s, 32s, 64s, 128s, 256s, 512s, 1024s, 1024s}) {
        table.fail(fast, now);
        table.fail(fast, now + 1s);  // of another connection
        EXPECT_FALSE(table.may_try(fast, now + pause - 1ms));
        now += pause;
        EXPECT_TRUE(table.may_try(fast, now));
    }
    table.confirm(fast);
    table.fail(fast, now);
    EXPECT_FALSE(table.may_try(fast, now + 2s)) << "a lossy path completes a handshake too";
    now += 1024s + 5min;
    table.confirm(fast);
    table.fail(fast, now);
    EXPECT_TRUE(table.may_try(fast, now + 2s));
}

TEST_F(PathTableTest, DoesNotGrowWithoutLimit) {
    table.use(known, fast);
    for (std::uint16_t port = 10'000; port < 60'000; ++port) table.fail({fast.address, port}, now);
    EXPECT_EQ(table.faster_than(known), std::nullopt);
}

}  // namespace
}  // namespace shoal::client
