#include "client/channels/publish/rollback.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <system_error>

#include "client/channels/publish/channel_state.hpp"
#include "client/channels/publish/fleet_wait.hpp"
#include "client/content/existing_content.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/base64.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

/// What the fleet used before the current release; none: nothing. Where a new root has taken the current one
/// away it is the newest one that is left.
std::optional<channel::Sha256> digest_before(const ChannelState& state) {
    const auto digest = [](const std::optional<channel::ReleaseName>& name) {
        return name ? std::optional(name->digest) : std::nullopt;
    };
    if (!state.current) return digest(state.history.last);
    const SaidHead& said = state.current->said;
    const auto& wave = said.head.head.wave;
    if (wave && channel::is_for_nobody(*wave)) return digest(state.release_in_use());
    if (wave) return digest(wave->others);
    return said.release ? said.release->release.previous : std::nullopt;
}

/// The one with this number; without a number the one before.
channel::ReleaseName choose(std::optional<std::int64_t> number, const ChannelState& state) {
    const auto& [current, history, hosts] = state;
    const auto digest = digest_before(state);
    const std::string newest = current ? std::to_string(current->said.head.head.release) : "the current one";
    if (!number && !digest)
        throw Error(ExitCode::kUsage, "release " + newest, "is the first release that the fleet has used",
                    "name another one with --release");
    std::string there;
    for (const channel::ReleaseName& kept : history.releases) {
        if (number ? kept.number == *number : kept.digest == digest) return kept;
        there += fmt::format("{}{}", there.empty() ? "" : ", ", kept.number);
    }
    throw Error(ExitCode::kUsage,
                number ? fmt::format("release {}", *number) : "the release before " + newest,
                there.empty() ? "the trackers keep none" : "the trackers keep only " + there,
                "name one of them with --release, or publish its content again");
}

/// What was begun on this machine, in NAME.channel.back until its end is told. Whoever was cut off calls
/// again: that must not lead back one release more.
struct Begun {
    std::string head;                   ///< channel::write_head()
    std::optional<std::int64_t> after;  ///< the release that was the current one
};

void note_begun(const fs::path& path, const Begun& begun, const Warn& warn) {
    nlohmann::json out{{"head", encode_base64(begun.head)}, {"after", nullptr}};
    if (begun.after) out["after"] = *begun.after;
    try {
        write_file_atomically(path, dump_json_exactly(out), Overwrite::kYes);
    } catch (const Error& failure) {
        warn(fmt::format(
            "{}: if this rollback is interrupted, check 'shoal channel status' before you repeat it",
            failure.what()));
    }
}

/// Nothing where its head is not the current one: no tracker took it, or others have published since.
std::optional<Begun> find_begun(const fs::path& path, const std::optional<CurrentHead>& current) {
    constexpr std::size_t kMostBytes = 4096;
    if (!current || !is_there(path)) return std::nullopt;
    const auto in = try_parse_json(read_file(path, kMostBytes));
    if (!in.is_object() || !in.contains("after")) return std::nullopt;
    Begun begun{decode_base64(in.value("head", std::string())).value_or(std::string()), {}};
    if (begun.head != channel::write_head(current->said.head)) return std::nullopt;
    if (in["after"].is_number_integer()) begun.after = in["after"];
    return begun;
}

}  // namespace

void roll_back(const Publisher& publisher, std::optional<std::int64_t> release,
               const std::function<void(const RolledBack&)>& done, const StopSignal& stop, const Warn& warn) {
    const std::string& name = publisher.root().name;
    const ChannelState state = read_state(publisher, stop, warn);
    const auto& current = state.current;
    const fs::path note = publisher.beside(".back");
    const auto finish = [&](const RolledBack& back) {
        std::error_code ignored;
        try {
            done(back);
        } catch (const Error& failure) {
            // Hosts have rejected the release, so the next rollback is a new one.
            if (failure.code() == kRolloutStopped) fs::remove(note, ignored);
            throw;
        }
        fs::remove(note, ignored);
    };
    if (const auto begun = find_begun(note, current)) {
        const channel::SignedHead& head = current->said.head;
        if (release.value_or(head.head.release) == head.head.release) {
            publisher.point(head);  // some may not have heard of it yet
            return finish({head.head, begun->after, true});
        }
    }
    // The state has no history if the trackers are down, and asking again reports that.
    if (state.history.releases.empty() && publisher.history().releases.empty() && !current)
        throw Error(ExitCode::kUsage, name, "has no release yet", "publish one with 'shoal publish'");
    const channel::ReleaseName back = choose(release, state);
    const channel::Release chosen = publisher.trackers().package(back).release.release;
    const channel::SignedHead head =
        publisher.sign(state.next_sequence(), back, std::nullopt, chosen.info_hash_v1);
    Begun begun{channel::write_head(head), {}};
    if (current) begun.after = current->said.head.head.release;
    note_begun(note, begun, warn);
    publisher.point(head);
    // No refusal: a tracker that has just lost its swarms knows no seed either.
    if (publisher.trackers().has_no_seed(chosen))
        warn(
            fmt::format("release {}: the trackers know no host that has it, and hosts without it keep their "
                        "current release: publish its content again, or name another one with --release",
                        back.number));
    finish({head.head, begun.after, false});
}

}  // namespace shoal::client
