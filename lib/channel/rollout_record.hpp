#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "channel/reports.hpp"

/// What a tracker records of a publish, rollout or rollback: Rollout in docs/openapi.yaml. Times are Unix
/// seconds by its clock.
namespace shoal::channel {

struct RolloutWave {
    std::string name{};  ///< "staging", or as describe_wave()
    std::string user{};
    std::int64_t sequence = 0;  ///< of its head
    double began_at = 0;
    std::optional<double> ready_at{};  ///< since then, no host that reports has been at work
    std::optional<double> ended_at{};
    std::int64_t hosts = 0;
    std::int64_t ready = 0;

    [[nodiscard]] bool is_staging() const { return name == "staging"; }
    /// The time for which a job has watched hosts that were ready.
    [[nodiscard]] double soak() const {
        return ready_at && ended_at && !is_staging() ? *ended_at - *ready_at : 0;
    }
    bool operator==(const RolloutWave&) const = default;
};

struct RolloutHost {
    std::string host{};
    std::string name{};
    std::string state{};
    std::string why{};
    PhaseSeconds seconds{};

    bool operator==(const RolloutHost&) const = default;
};

struct RolloutRecord {
    static constexpr std::string_view kKind = "rollout";

    std::int64_t sequence = 0;  ///< of its first head, which identifies it
    std::string action{};
    std::int64_t release = 0;
    std::string digest{};
    std::string name{};  ///< of the content
    std::string note{};
    std::int64_t size = 0;
    std::string user{};
    /// "in progress", "staged", "finished", "failed", "undone", "superseded", or "sent" if it had no host
    std::string outcome{};
    std::int64_t returned_to = 0;
    double began_at = 0;
    std::optional<double> ended_at{};
    double updated_at = 0;
    double seconds = 0;  ///< without the wait between staging and the first wave
    std::vector<RolloutWave> waves{};
    // Of the last wave.
    std::int64_t hosts = 0;
    std::int64_t ready = 0;
    std::int64_t failed_count = 0;
    std::int64_t silent_count = 0;
    std::vector<RolloutHost> slowest{};
    std::vector<RolloutHost> failed{};
    std::vector<RolloutHost> silent{};
    std::string cause{};  ///< what has taken the most time, or has stopped it
    std::string cause_host{};
    std::string cause_text{};
    std::optional<std::int64_t> origin_bytes{};  ///< none: no job has counted them
    std::optional<double> origin_copies{};

    bool operator==(const RolloutRecord&) const = default;
};

/// What a job that has waited for the hosts adds to the record.
struct RolloutJob {
    std::int64_t release = 0;
    std::optional<std::int64_t> origin_bytes{};
};

std::string write_rollout_job(const RolloutJob& job);
/// Throws Error (kRefused).
RolloutJob read_rollout_job(const nlohmann::json& from);

nlohmann::ordered_json rollout_json(const RolloutRecord& record);
/// Throws Error (kRefused).
RolloutRecord read_rollout(const nlohmann::json& from);

/// Returns lines for people. The last one is the result.
std::vector<std::string> describe_rollout(const RolloutRecord& record);

}  // namespace shoal::channel
