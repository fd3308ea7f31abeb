#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/client/channels/publish/modelled_fleet.hpp"

// Every short sequence of jobs, cancellations and host failures, against the publisher's and the follower's
// plans.
namespace shoal::client::model {
namespace {

using Action = channel::Change::Action;
using Result = Fleet::Result;
using Cancelled = Fleet::Cancelled;

void expect_all_run(const Fleet& fleet, std::int64_t release) {
    // A cancelled job can leave most hosts with a release that the canary rejects, and that is then the
    // stable one.
    const bool canary_rejects = fleet.releases.at(static_cast<std::size_t>(release - 1)).content < 0;
    for (const Host& host : fleet.hosts)
        EXPECT_TRUE(host.down || (canary_rejects && &host == fleet.hosts.data()) || host.runs() == release)
            << host.runs() << ", not " << release;
}

void expect_a_renewal_moves_no_host(const Fleet& before) {
    Fleet fleet = before;
    ++fleet.head.value().sequence;
    fleet.deliver();
    for (std::size_t i = 0; i < fleet.hosts.size(); ++i)
        EXPECT_EQ(fleet.hosts.at(i).switches, before.hosts.at(i).switches);
}

void expect_a_new_job_succeeds(Fleet fleet) {
    for (Host& host : fleet.hosts) host.down = host.service_down = false;
    EXPECT_EQ(fleet.run({Action::kRollout, 100}), Result::kSucceeded);
    expect_all_run(fleet, std::ssize(fleet.releases));
}

void check_outcome(const Fleet& before, Fleet fleet, const Fleet::Job& job, Result result) {
    const channel::Head head = fleet.head.value();
    const bool returned =
        job.action == Action::kRollback || fleet.change.value().state == channel::Change::State::kUndone;
    if (result == Result::kSucceeded || (result == Result::kStopped && returned))
        expect_all_run(fleet, head.release);
    if (job.action == Action::kRollback) return;
    if (result == Result::kSucceeded) {
        EXPECT_GT(job.content, 0);
        fleet.hosts.at(1).service_down = true;
        fleet.run(job);
        EXPECT_EQ(fleet.head, head) << "an unchanged job changes nothing";
    } else if (result == Result::kStopped) {
        EXPECT_TRUE(returned);
        EXPECT_TRUE(before.change.value().state != channel::Change::State::kFinished ||
                    head.release == before.head.value().release);
        fleet.run({Action::kRollback});
        EXPECT_EQ(fleet.head, head) << "a rollback after a return goes no further";
    }
}

int explore(const Fleet& fleet, int depth);

int explore_job(const Fleet& before, const Fleet::Job& job, int depth) {
    Fleet whole = before;
    const Result result = whole.run(job);
    if (result == Result::kRefused) return 0;
    check_outcome(before, whole, job, result);
    int sequences = explore(whole, depth);
    for (const Cancelled when : {Cancelled::kBeforeTheDownloads, Cancelled::kAfterTheFirstSwitches}) {
        SCOPED_TRACE(fmt::format("cancelled at {}", static_cast<int>(when)));
        Fleet fleet = before;
        fleet.run(job, when);
        fleet.deliver();
        sequences += explore(fleet, depth);
        EXPECT_EQ(fleet.run(job), result) << "a repeated job ends as an uninterrupted one";
        EXPECT_EQ(fleet.head.value().release, whole.head.value().release);
    }
    return sequences;
}

/// Returns the number of sequences.
int explore(const Fleet& fleet, int depth) {
    if (testing::Test::HasFailure()) return 0;
    expect_a_renewal_moves_no_host(fleet);
    expect_a_new_job_succeeds(fleet);
    if (depth == 0) return 1;
    int sequences = 0;
    for (const Fleet::Job job : {Fleet::Job{Action::kPublish, depth},
                                 {Action::kPublish, -depth},
                                 {Action::kRollout, depth},
                                 {Action::kRollout, -depth},
                                 {Action::kRollback}}) {
        SCOPED_TRACE(fmt::format("{} {}", name_of(job.action), job.content));
        sequences += explore_job(fleet, job, depth - 1);
    }
    for (const bool whole_host : {true, false}) {
        SCOPED_TRACE(whole_host ? "a host stops or starts" : "the canary's service stops or starts");
        Fleet next = fleet;
        bool& down = whole_host ? next.hosts.back().down : next.hosts.front().service_down;
        down = !down;
        next.deliver();
        sequences += explore(next, depth - 1);
    }
    return sequences;
}

TEST(ChangeSequences, AllOfThreeStepsAndTheirRepetitions) {
    Fleet fleet;
    for (const int content : {11, 12, 13, 14})
        ASSERT_EQ(fleet.run({Action::kPublish, content}), Result::kSucceeded);
    EXPECT_EQ(explore(fleet, 3), 17 * 17 * 17);
}

}  // namespace
}  // namespace shoal::client::model
