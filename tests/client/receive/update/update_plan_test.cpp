#include "client/receive/update/update_plan.hpp"

#include <gmock/gmock.h>

#include "client/receive/update/update_steps.hpp"

namespace shoal::client {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

std::vector<std::string> steps_of(const UpdatePlan& plan) {
    std::vector<std::string> texts;
    for (const UpdateStep& step : order_steps(plan, "/nonexistent", "/nonexistent"))
        texts.push_back(static_cast<char>(step.kind) + (" " + step.path));
    return texts;
}

TEST(UpdatePlan, OneChangeNeedsNoStandIn) {
    const UpdatePlan plan = plan_update({"a/b/new", "a/b/new/file"}, {"a/b/new/conflict"});
    EXPECT_THAT(plan.merged, ElementsAre("", "a", "a/b"));
    EXPECT_THAT(steps_of(plan), ElementsAre("i a/b/new"));
    EXPECT_FALSE(plan.changes_ctime_of("a/b/other"));
}

TEST(UpdatePlan, TheDeepestDirectoryWithAllChangesIsAtomic) {
    const UpdatePlan plan = plan_update({"a/b/one", "a/c/two"}, {"a/c/dropped", "a/c/dropped/file"});
    EXPECT_THAT(steps_of(plan), ElementsAre("t a", "o a/c/dropped", "i a/b/one", "i a/c/two", "p a"));
    EXPECT_TRUE(plan.changes_ctime_of("a/unchanged"));
    EXPECT_FALSE(plan.changes_ctime_of("unchanged"));
}

TEST(UpdatePlan, APinnedDirectoryNeverMovesAndRefsComeLast) {
    const UpdatePlan plan =
        plan_update({"blobs/1", "refs/main", "snapshots/a/1", "snapshots/a/2"}, {"z"}, {""});
    EXPECT_THAT(steps_of(plan), ElementsAre("o z", "i blobs/1", "t snapshots/a", "i snapshots/a/1",
                                            "i snapshots/a/2", "p snapshots/a", "i refs/main"));
}

TEST(UpdateSteps, AJournalOfAnotherFormatOrWithoutItsEndIsIgnored) {
    const std::vector<UpdateStep> steps{{UpdateStep::Kind::kTakeOut, "", 7},
                                        {UpdateStep::Kind::kIncoming, " two words\n", 8}};
    const std::string bytes = encode_steps(steps);
    using namespace std::string_literals;
    EXPECT_EQ(bytes, "shoal update 1\nt 7 \0i 8  two words\n\0"s);
    EXPECT_EQ(decode_steps(bytes), steps);
    EXPECT_THAT(decode_steps(bytes.substr(0, bytes.size() - 1)), IsEmpty());
    EXPECT_THAT(decode_steps("shoal update 2\nt 7 \0"s), IsEmpty());
    EXPECT_THAT(decode_steps("shoal update 1\nx 7 \0"s), IsEmpty());
}

}  // namespace
}  // namespace shoal::client
