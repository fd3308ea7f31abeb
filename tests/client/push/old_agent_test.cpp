#include "client/push/origin/old_agent.hpp"

#include <gtest/gtest.h>

namespace shoal::client::push {
namespace {

TEST(OldAgent, RefusesTheUsualHomeDirectoriesWithoutDelete) {
    for (const auto& [path, is_home] : {std::pair{"/root", true},
                                        {"/home", true},
                                        {"/home/deploy", true},
                                        {"/home/deploy/model", false},
                                        {"/srv/model", false}}) {
        OldAgent agent;
        EXPECT_TRUE(agent.start({}).dry_run);
        EXPECT_TRUE(agent.finish({Outcome::kReplaced, path, 0, "1 extra path would be deleted, first .ssh"}));
        EXPECT_EQ(agent.refusal(ExtraFiles::kMove, {}).has_value(), is_home) << path;
        EXPECT_FALSE(agent.refusal(ExtraFiles::kDelete, {})) << path;
    }
}

}  // namespace
}  // namespace shoal::client::push
