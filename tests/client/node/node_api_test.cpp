#include "client/node/node_api.hpp"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "client/node/node_status.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::node {
namespace {

std::string patch_for(const NodeChange& change) {
    return dump_json(node_patch(parse_json(R"({
        "metadata": {"resourceVersion": "7", "labels": {"team": "a", "channel.shoal/llm-prod": "1"}},
        "spec": {"taints": [{"key": "gpu"}, {"key": "wait"}]}})"),
                                change));
}

TEST(NodePatch, ANodeThatIsUpToDateNeedsNone) {
    EXPECT_EQ(patch_for({}), "null");
    EXPECT_EQ(patch_for({Releases{{"llm/prod", 1}, {"empty", 0}}, "other"}), "null");
}

TEST(NodePatch, ChangesOnlyTheLabelsOfChannels) {
    EXPECT_EQ(patch_for({Releases{{"llm/prod", 2}}, ""}),
              R"({"metadata":{"labels":{"channel.shoal/llm-prod":"2"}}})");
    EXPECT_EQ(patch_for({Releases{{"app", 3}}, ""}),
              R"({"metadata":{"labels":{"channel.shoal/app":"3","channel.shoal/llm-prod":null}}})");
}

TEST(NodePatch, KeepsTheOtherTaintsOfTheVersionThatWasRead) {
    EXPECT_EQ(patch_for({std::nullopt, "wait"}),
              R"({"metadata":{"resourceVersion":"7"},"spec":{"taints":[{"key":"gpu"}]}})");
}

TEST(NodeStatus, AnUnpublishedChannelHoldsTheTaintButNotThePod) {
    NodeStatus status{{"mirror", {ItemStatus::State::kReady, "one\nwaiting"}}};
    EXPECT_TRUE(is_complete(status) && is_ready_text(status_text(status)));
    status["app"].state = ItemStatus::State::kAbsent;
    EXPECT_FALSE(is_complete(status));
    EXPECT_TRUE(is_ready_text(status_text(status)));
    status["app"].state = ItemStatus::State::kWaiting;
    EXPECT_FALSE(is_ready_text(status_text(status)));
    EXPECT_FALSE(is_ready_text(""));
}

}  // namespace
}  // namespace shoal::node
