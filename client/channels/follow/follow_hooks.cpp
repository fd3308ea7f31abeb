#include "client/channels/follow/follow_hooks.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/hooks/hook_facts.hpp"
#include "common/base/error.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/printable.hpp"

namespace shoal::daemon {

using nlohmann::json;

constexpr int kHooksVersion = 1;  // also of a file without the key

std::string write_hooks(const FollowHooks& hooks) {
    const json out{{"version", kHooksVersion},
                   {"check", hooks.check},
                   {"on_switch", hooks.on_switch},
                   {"seconds", hooks.seconds},
                   {"mark", hooks.mark},
                   {"health", hooks.health},
                   {"health_interval", hooks.health_interval}};
    return dump_json(out, 1) + "\n";
}

FollowHooks read_hooks(const std::string& text) {
    try {
        const json from = parse_json(text);
        if (from.value("version", json(kHooksVersion)) != kHooksVersion)
            throw Error(ExitCode::kFailed, "a channel's hooks", "written by a newer version of this program",
                        "run that version, or delete the channel's .hooks file and follow it again");
        FollowHooks hooks;
        hooks.check = from.at("check").get<std::string>();
        hooks.on_switch = from.at("on_switch").get<std::string>();
        hooks.seconds = from.at("seconds").get<std::int64_t>();
        hooks.mark = from.at("mark").get<std::string>();
        hooks.health = from.value("health", hooks.health);
        hooks.health_interval = from.value("health_interval", hooks.health_interval);
        if (hooks.seconds >= 1 && hooks.health_interval >= 1) return hooks;
        throw Error(ExitCode::kFailed, "a channel's hooks",
                    "the timeout or the interval is less than a second");
    } catch (const json::exception& failure) {
        throw Error(ExitCode::kFailed, "a channel's hooks", failure.what());
    }
}

HookJob hook_job(const FollowHooks& hooks, std::string_view event, std::string_view channel,
                 const LocalRelease& release, const std::filesystem::path& folder,
                 const TorrentView& torrent) {
    HookFacts facts;
    facts.size = torrent.size;
    facts.downloaded = torrent.downloaded;
    facts.event = event;
    facts.name = std::filesystem::path(release.root).filename().string();
    facts.hash = release.hash;
    facts.folder = folder.string();
    facts.path = (folder / release.target()).string();
    HookJob job;
    job.event = event;
    job.command = split_command(event == "check"    ? hooks.check
                                : event == "health" ? hooks.health
                                                    : hooks.on_switch);
    job.environment = hook_variables(facts);
    job.environment["SHOAL_HOOK_CHANNEL"] = channel;
    job.environment["SHOAL_HOOK_RELEASE"] = std::to_string(release.name.number);
    job.time_limit = std::chrono::seconds(hooks.seconds);
    return job;
}

std::string refusal_of(const HookResult& result) {
    if (!result.not_started.empty()) return fmt::format("{}: {}", result.program, result.not_started);
    if (result.timed_out) return fmt::format("{} took too long", result.program);
    if (result.exit_code == 0) return {};
    std::string_view words = result.output;
    while (!words.empty() && words.back() == '\n') words.remove_suffix(1);
    words.remove_prefix(words.rfind('\n') + 1);
    constexpr std::size_t kShown = 200;
    return fmt::format("{} exited with code {}{}{}", result.program, result.exit_code,
                       words.empty() ? "" : ": ", printable(words, kShown));
}

}  // namespace shoal::daemon
