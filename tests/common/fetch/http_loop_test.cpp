#include "common/fetch/http_loop.hpp"

#include <gtest/gtest.h>
#include <poll.h>
#include <sys/resource.h>
#include <unistd.h>

#include "common/posix/file_descriptor.hpp"

namespace shoal::fetch {
namespace {

HttpLoop::Id ask_a_closed_port(HttpLoop& loop) {
    HttpRequest request;
    request.url = "http://127.0.0.1:1/";
    request.route = Route::kDirect;
    return loop.ask(request, 1);
}

/// Asks a port where nobody listens. False where no news comes for half as long as the loop sleeps unwoken.
bool tells_of_a_failure(HttpLoop& loop) {
    ask_a_closed_port(loop);
    pollfd news{loop.file_descriptor(), POLLIN, 0};
    return ::poll(&news, 1, 30'000) == 1 && loop.take().at(0).error.has_value();
}

TEST(HttpLoop, TakesRequestsAfterItWasStartedWithoutAFreeDescriptor) {
    HttpLoop usual;
    ASSERT_TRUE(tells_of_a_failure(usual));

    HttpLoop starved;
    rlimit before{};
    ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &before), 0);
    const int first_free = FileDescriptor(::dup(starved.file_descriptor())).get();
    const rlimit none{static_cast<rlim_t>(first_free), before.rlim_max};
    ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &none), 0);
    const bool told = tells_of_a_failure(starved);
    starved.cancel(ask_a_closed_port(starved));
    ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &before), 0);
    EXPECT_TRUE(starved.take().empty()) << "a cancelled request has no result";
    EXPECT_TRUE(told);
    for (int again = 0; again < 3; ++again) ASSERT_TRUE(tells_of_a_failure(starved));
}

}  // namespace
}  // namespace shoal::fetch
