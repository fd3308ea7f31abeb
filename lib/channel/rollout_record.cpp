#include "channel/rollout_record.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>

#include "channel/json_fields.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"

namespace shoal::channel {
namespace {

std::string seconds_text(double seconds) {
    return format_duration(std::chrono::milliseconds(std::llround(1000 * std::max(seconds, 0.0))));
}

std::string describe_wave_times(const RolloutWave& wave) {
    std::string line = fmt::format("{}: {} of {} ready", wave.name, wave.ready, wave.hosts);
    if (const auto until = wave.ready_at ? wave.ready_at : wave.ended_at)
        line += " in " + seconds_text(*until - wave.began_at);
    if (wave.soak() >= 1) line += ", then soaked for " + seconds_text(wave.soak());
    return line;
}

std::string describe_phases(const RolloutHost& host) {
    const auto text = [](const std::optional<double>& phase) {
        return phase ? seconds_text(*phase) : "unknown";
    };
    return fmt::format("{} (download {}, check {}, health {})", host.name, text(host.seconds.download),
                       text(host.seconds.check), text(host.seconds.health));
}

std::string describe_outcome(const RolloutRecord& record) {
    std::string line =
        fmt::format("release {} {}: {} of {} ready in {}", record.release, record.outcome, record.ready,
                    count_of(static_cast<std::uint64_t>(record.hosts), "host"), seconds_text(record.seconds));
    if (record.failed_count > 0) line += fmt::format(", {} failed", record.failed_count);
    if (record.silent_count > 0) line += fmt::format(", {} silent", record.silent_count);
    return line;
}

}  // namespace

template <class Field>
void for_each_field(RolloutWave& m, const Field& field) {
    field("name", m.name, FieldRule{});
    field("user", m.user, FieldRule{});
    field("sequence", m.sequence, FieldRule{});
    field("began_at", m.began_at, kSecondsRule);
    field("ready_at", m.ready_at, kSecondsRule);
    field("ended_at", m.ended_at, kSecondsRule);
    field("hosts", m.hosts, FieldRule{});
    field("ready", m.ready, FieldRule{});
}

template <class Field>
void for_each_field(RolloutHost& m, const Field& field) {
    field("host", m.host, FieldRule{});
    field("name", m.name, FieldRule{});
    field("state", m.state, FieldRule{});
    field("why", m.why, FieldRule{});
    for_each_phase(m.seconds, field);
}

template <class Field>
void for_each_field(RolloutRecord& m, const Field& field) {
    constexpr FieldRule kAny;
    field("sequence", m.sequence, kAny);
    field("action", m.action, kAny);
    field("release", m.release, kAny);
    field("digest", m.digest, kAny);
    field("name", m.name, kAny);
    field("note", m.note, kAny);
    field("size", m.size, kAny);
    field("user", m.user, kAny);
    field("outcome", m.outcome, kAny);
    field("returned_to", m.returned_to, kAny);
    field("began_at", m.began_at, kSecondsRule);
    field("ended_at", m.ended_at, kSecondsRule);
    field("updated_at", m.updated_at, kSecondsRule);
    field("seconds", m.seconds, kSecondsRule);
    field("waves", m.waves, FieldRule{.required = true, .min = 1});
    field("hosts", m.hosts, kAny);
    field("ready", m.ready, kAny);
    field("failed_count", m.failed_count, kAny);
    field("silent_count", m.silent_count, kAny);
    field("slowest", m.slowest, kAny);
    field("failed", m.failed, kAny);
    field("silent", m.silent, kAny);
    field("cause", m.cause, kAny);
    field("cause_host", m.cause_host, kAny);
    field("cause_text", m.cause_text, kAny);
    field("origin_bytes", m.origin_bytes, kAny);
    field("origin_copies", m.origin_copies, kAny);
}

template <class Field>
void for_each_field(RolloutJob& m, const Field& field) {
    field("release", m.release, FieldRule{.required = true});
    field("origin_bytes", m.origin_bytes, FieldRule{});
}

std::string write_rollout_job(const RolloutJob& job) {
    return dump_json(write_fields(job, false));
}

RolloutJob read_rollout_job(const nlohmann::json& from) {
    return read_fields<RolloutJob>(from);
}

nlohmann::ordered_json rollout_json(const RolloutRecord& record) {
    return write_fields(record, true);
}

RolloutRecord read_rollout(const nlohmann::json& from) {
    return read_fields<RolloutRecord>(from);
}

std::vector<std::string> describe_rollout(const RolloutRecord& record) {
    constexpr std::size_t kShownHosts = 3;
    std::vector<std::string> lines;
    if (record.waves.size() > 1 || record.waves.front().soak() >= 1)
        for (const RolloutWave& wave : record.waves) lines.push_back(describe_wave_times(wave));
    for (std::size_t i = 0; i < std::min(record.slowest.size(), kShownHosts); ++i)
        lines.push_back((i == 0 ? "slowest: " : "         ") + describe_phases(record.slowest[i]));
    if (!record.cause_text.empty()) lines.push_back("limited by " + record.cause_text);
    if (record.origin_copies)
        lines.push_back(fmt::format("the origin sent {:.2f} copies", *record.origin_copies));
    lines.push_back(describe_outcome(record));
    for (std::string& line : lines) line = printable(line);
    return lines;
}

}  // namespace shoal::channel
