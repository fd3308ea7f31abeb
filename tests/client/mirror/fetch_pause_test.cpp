#include <gmock/gmock.h>

#include "client/mirror/cache/fetch_pause.hpp"

namespace shoal::mirror {
namespace {

using namespace std::chrono_literals;

struct FetchPauseTest : testing::Test {
    FetchPauseTest() { pause.count(100, 1s); }
    void add(std::uint64_t size, std::chrono::seconds after = 0s) {
        pause.add(
            size, 4000, [this] { return ended; }, start + after);
    }

    FetchPause pause;
    FetchPause::Clock::time_point start{1h};
    bool ended = false;
};

TEST_F(FetchPauseTest, LastsUntilTheSmallBlobHasEnded) {
    add(1000);
    EXPECT_TRUE(pause.applies(start + 1s));
    ended = true;
    EXPECT_FALSE(pause.applies(start + 2s));
}

TEST_F(FetchPauseTest, IgnoresABlobOfSimilarSize) {
    add(1001);
    EXPECT_FALSE(pause.applies(start));
}

TEST_F(FetchPauseTest, StalledBlobsCostTwiceTheirSize) {
    add(100);
    add(200, 1s);
    EXPECT_TRUE(pause.applies(start + 5s));
    EXPECT_FALSE(pause.applies(start + 6s));
}

TEST_F(FetchPauseTest, UnusedTimeIsNotKeptForTheNextBlob) {
    add(1000);
    ended = true;
    add(100, 1s);
    ended = false;
    EXPECT_TRUE(pause.applies(start + 2s));
    EXPECT_FALSE(pause.applies(start + 3s));
}

TEST_F(FetchPauseTest, ADownloadThatHasReceivedNothingDoesNotWait) {
    pause = {};
    add(1);
    EXPECT_FALSE(pause.applies(start));
}

}  // namespace
}  // namespace shoal::mirror
