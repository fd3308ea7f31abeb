#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <vector>

#include "client/channels/follow/follow_plan.hpp"
#include "client/channels/publish/change_plan.hpp"
#include "common/base/error.hpp"

namespace shoal::client::model {

inline channel::ReleaseName numbered(std::int64_t number) {
    return {number, {static_cast<std::uint8_t>(number)}};
}

struct Release {
    int content = 0;  ///< negative: it fails on the canary
    std::optional<channel::Sha256> previous;
    bool served = true;
};

/// Carries out the actions of daemon::plan() at once.
struct Host {
    daemon::FollowRecord record;
    std::optional<channel::Head> head;
    bool down = false;
    bool service_down = false;
    int switches = 0;

    [[nodiscard]] std::int64_t runs() const { return record.told ? record.told->number : 0; }

    void follow(const channel::Head& next, const std::vector<Release>& releases) {
        if (down) return;
        record.given_up = assignment().still_rejects(next) ? next.sequence : 0;
        head = next;
        while (perform(plan(assignment(), {.current = current()}).action, releases)) {
        }
    }

    [[nodiscard]] HostStatus report() const {
        std::string state(name_of(state_of(assignment(), current())));
        if (service_down && state == "healthy") state = "failed";
        return {"id",
                "name",
                record.labels,
                down ? "silent" : state,
                "",
                head ? head->release : 0,
                head ? head->sequence : 0,
                0,
                runs()};
    }

  private:
    [[nodiscard]] daemon::Assignment assignment() const {
        static const channel::Root kRoot;
        return {record, kRoot, head ? &*head : nullptr, "id"};
    }
    [[nodiscard]] const daemon::LocalRelease* current() const {
        return record.told ? record.releases.find(*record.told) : nullptr;
    }

    bool perform(const daemon::FollowAction& action, const std::vector<Release>& releases) {
        if (action.kind == daemon::FollowAction::Kind::kNothing) return false;
        const channel::ReleaseName name = numbered(action.release.digest.front());
        const Release& release = releases.at(static_cast<std::size_t>(name.number - 1));
        if (action.kind == daemon::FollowAction::Kind::kDownload) {
            if (!release.served) return false;
            daemon::LocalRelease local;
            local.name = name;
            local.previous = release.previous;
            local.complete = true;
            record.releases.add(local);
            return true;
        }
        daemon::LocalRelease& local = *record.releases.find(name);
        record.releases.use(local);
        ++switches;
        record.told = name;
        record.told_ended = true;
        record.told_failed = service_down || (release.content < 0 && !record.labels.empty());
        if (!assignment().gave_up()) local.healthy = !record.told_failed || assignment().is_return();
        if (record.told_failed) record.given_up = head.value().sequence;
        return true;
    }
};

/// Carries out the steps of plan_change() with three hosts, of which the first is the canary. One may be
/// silent.
struct Fleet {
    enum class Result { kSucceeded, kStopped, kUnfinished, kRefused };
    enum class Cancelled { kNever, kBeforeTheDownloads, kAfterTheFirstSwitches };
    struct Job {
        channel::Change::Action action;  ///< kRollout: `publish --staged`, and then two waves
        int content = 0;
    };

    std::vector<Release> releases;
    std::array<Host, 3> hosts;
    std::optional<channel::Head> head;
    std::optional<channel::Change> change;

    Fleet() { hosts.front().record.labels = {"canary"}; }

    void deliver() {
        for (Host& host : hosts) host.follow(head.value(), releases);
    }

    Result run(const Job& job, Cancelled cancelled = Cancelled::kNever) {
        using Action = channel::Change::Action;
        const bool staged = job.action == Action::kRollout;
        ChangeStep step;
        try {
            step = job.action == Action::kRollback ? plan_change(state(), {job.action})
                                                   : publish(job.content, staged, cancelled);
        } catch (const Error&) {
            return Result::kRefused;
        }
        if (step.sends) send(step.change, step.wave);
        if (cancelled == Cancelled::kBeforeTheDownloads) return Result::kUnfinished;
        Result result = staged ? await(step, true, Cancelled::kNever) : await(step, false, cancelled);
        if (staged && result == Result::kSucceeded) {
            step = plan_change(state(), {Action::kRollout, head.value().release});
            result = roll_out(step, cancelled);
        }
        if (result == Result::kSucceeded && step.decides)
            change.value().state = channel::Change::State::kFinished;
        return result;
    }

  private:
    [[nodiscard]] ChannelState state() const {
        ChannelState now;
        for (const Host& host : hosts) now.hosts.push_back(host.report());
        if (!head) return now;
        channel::SignedRelease release;
        release.release.previous = releases.at(static_cast<std::size_t>(head->release - 1)).previous;
        now.current = CurrentHead{{{*head}, release}};
        for (std::int64_t number = 1; number <= std::ssize(releases); ++number)
            now.history.releases.push_back(numbered(number));
        now.history.change = change;
        return now;
    }

    ChangeStep publish(int content, bool staged, Cancelled cancelled) {
        Release* const current = head ? &releases.at(static_cast<std::size_t>(head->release - 1)) : nullptr;
        const bool serves = cancelled != Cancelled::kBeforeTheDownloads;
        if (current != nullptr && current->content == content) {
            current->served |= serves;
            return plan_change(state(), {channel::Change::Action::kPublish, head->release, staged});
        }
        ChangeStep step = plan_change(state(), {channel::Change::Action::kPublish, std::nullopt, staged});
        releases.push_back({content,
                            step.change.previous ? std::optional(step.change.previous->digest) : std::nullopt,
                            serves});
        step.change.desired = numbered(std::ssize(releases));
        return step;
    }

    Result roll_out(ChangeStep& step, Cancelled cancelled) {
        Result result = Result::kSucceeded;
        for (const std::int64_t share : {std::int64_t{0}, channel::kBuckets}) {
            if (step.sends && step.wave.value().share <= share) {
                step.wave->share = share;
                step.wave->labels = {"canary"};
                send(step.change, step.wave);
            }
            result = await(step, false, cancelled);
            if (result != Result::kSucceeded) break;
        }
        return result;
    }

    void send(const channel::Change& next, const std::optional<channel::Wave>& wave) {
        head = channel::Head{"",  state().next_sequence(), next.assigned().number, next.assigned().digest, 1,
                             wave};
        change = next;
    }

    Result await(const ChangeStep& step, bool staged, Cancelled cancelled) {
        deliver();
        if (cancelled != Cancelled::kNever) return Result::kUnfinished;
        channel::Wave wave = step.wave.value_or(channel::Wave{channel::kBuckets, {}, {}});
        if (staged && head.value().staged()) wave = {0, {}, wave.others};
        WaveProgress progress =
            progress_of(state().hosts, wave, "", head.value().newest(), head->sequence, 0);
        apply_max_unavailable(progress, wave, FailureLimit("1"));
        if (progress.failed.empty())
            return progress.missing.empty() ? Result::kSucceeded : Result::kUnfinished;
        if (!step.decides) return Result::kStopped;
        change = after_failure(step.change, wave, progress.failed);
        if (change->state == channel::Change::State::kUndone) send(*change, std::nullopt);
        deliver();
        return Result::kStopped;
    }
};

}  // namespace shoal::client::model
