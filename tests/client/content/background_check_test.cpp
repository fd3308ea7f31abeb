#include "client/content/background_check.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstdlib>
#include <thread>

namespace shoal::client {
namespace {

/// Exits with 1 if a static object that the work has created is destroyed while the work runs.
[[noreturn]] void exit_during_a_check() {
    static std::atomic<bool> is_working = false;
    struct UsedByTheWork {
        ~UsedByTheWork() {
            if (is_working) std::_Exit(1);
        }
    };
    {
        const BackgroundCheck check([](const auto& progress) {
            static const UsedByTheWork object;
            is_working = true;
            is_working.notify_one();
            do std::this_thread::sleep_for(std::chrono::milliseconds(100));
            while (progress({}));
            is_working = false;
            return CheckResult{};
        });
        is_working.wait(false);
    }
    std::exit(0);
}

TEST(BackgroundCheck, ThatWasAbandonedEndsBeforeStaticObjectsAreDestroyed) {
    GTEST_FLAG_SET(death_test_style, "threadsafe");
    EXPECT_EXIT(exit_during_a_check(), testing::ExitedWithCode(0), "");
}

}  // namespace
}  // namespace shoal::client
