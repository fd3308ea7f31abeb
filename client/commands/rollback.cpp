#include "client/commands/rollback.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <system_error>

#include "client/commands/channel.hpp"
#include "client/commands/publisher.hpp"
#include "client/content/existing_content.hpp"
#include "common/base/error.hpp"
#include "common/cli/help.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/base64.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

struct RollbackOptions {
    PublisherOptions publisher;
    std::optional<std::int64_t> release;
    bool json = false;
};

/// What everybody had before the current release; none: nothing. Where a new root has taken the current one
/// away it is the newest one that is left.
std::optional<channel::Sha256> before(const std::optional<CurrentHead>& current,
                                      const ChannelTrackers::History& history) {
    if (!current) return history.last ? std::optional(history.last->digest) : std::nullopt;
    if (const auto& wave = current->said.head.head.wave)
        return wave->others ? std::optional(wave->others->digest) : std::nullopt;
    return current->said.release ? current->said.release->release.previous : std::nullopt;
}

/// The one with this number; without a number the one before.
channel::ReleaseName choose(std::optional<std::int64_t> number, const std::optional<CurrentHead>& current,
                            const ChannelTrackers::History& history) {
    const auto digest = before(current, history);
    const std::string newest = current ? std::to_string(current->said.head.head.release) : "the current one";
    if (!number && !digest)
        throw Error(ExitCode::kUsage, "release " + newest, "is the first one: nothing is before it",
                    "name another one with --release");
    std::string there;
    for (const ChannelTrackers::Kept& kept : history.releases) {
        if (number ? kept.name.number == *number : kept.name.digest == digest) return kept.name;
        there += fmt::format("{}{}", there.empty() ? "" : ", ", kept.name.number);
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

void note_begun(const fs::path& path, const Begun& begun) {
    nlohmann::json out{{"head", encode_base64(begun.head)}, {"after", nullptr}};
    if (begun.after) out["after"] = *begun.after;
    try {
        write_file_atomically(path, out.dump(), Overwrite::kYes);
    } catch (const Error& failure) {
        print_warning(fmt::format(
            "{}: if this call is cut off, look at 'shoal channel status' before the next", failure.what()));
    }
}

/// Nothing where its head is not the current one: no tracker took it, or others have published since.
std::optional<Begun> find_begun(const fs::path& path, const std::optional<CurrentHead>& current) {
    constexpr std::size_t kMostBytes = 4096;
    if (!current || !is_there(path)) return std::nullopt;
    const auto in = nlohmann::json::parse(read_file(path, kMostBytes), nullptr, false);
    if (!in.is_object() || !in.contains("after")) return std::nullopt;
    Begun begun{decode_base64(in.value("head", std::string())).value_or(std::string()), {}};
    if (begun.head != channel::write_head(current->said.head)) return std::nullopt;
    if (in["after"].is_number_integer()) begun.after = in["after"];
    return begun;
}

/// @param again  an earlier call had done it, and was cut off
void tell(bool json, const channel::Head& head, std::optional<std::int64_t> after, bool again) {
    if (json) {
        nlohmann::ordered_json out{{"channel", head.channel},
                                   {"release", head.release},
                                   {"before", nullptr},
                                   {"sequence", head.sequence},
                                   {"already", again}};
        if (after) out["before"] = *after;
        return fmt::print("{}\n", out.dump(2));
    }
    fmt::print("{}back: {} release {}, after {}\n", again ? "already " : "", head.channel, head.release,
               after ? std::to_string(*after) : "one that a new root took away");
    if (again) fmt::print("the last call did it, and was cut off; another one goes back further\n");
}

void run_rollback(const RollbackOptions& options) {
    const Publisher publisher(options.publisher, Signs::kHeads, print_warning);
    const std::string& name = publisher.root().name;
    const auto current = publisher.current();
    const fs::path note = publisher.beside(".back");
    std::error_code ignored;
    if (const auto begun = find_begun(note, current)) {
        const channel::SignedHead& head = current->said.head;
        if (options.release.value_or(head.head.release) == head.head.release) {
            publisher.point(head);  // some may not have heard of it yet
            tell(options.json, head.head, begun->after, true);
            fs::remove(note, ignored);
            return;
        }
    }
    const ChannelTrackers::History history = publisher.trackers().history();
    if (!current && history.releases.empty())
        throw Error(ExitCode::kUsage, name, "has no release yet", "publish one with 'shoal publish'");
    const channel::ReleaseName back = choose(options.release, current, history);
    const std::int64_t sequence = 1 + (current ? current->said.head.head.sequence : history.sequence);
    const channel::SignedRelease release = publisher.trackers().package(back).release;
    const channel::SignedHead head =
        publisher.sign(sequence, back, std::nullopt, release.release.info_hash_v1);
    Begun begun{channel::write_head(head), {}};
    if (current) begun.after = current->said.head.head.release;
    note_begun(note, begun);
    publisher.point(head);
    tell(options.json, head.head, begun.after, false);
    fs::remove(note, ignored);
    // No refusal: a tracker that has just lost its swarms knows no seed either.
    if (publisher.trackers().has_no_seed(release.release))
        print_warning(
            fmt::format("release {}: the trackers know no host that has it, and hosts without it keep their "
                        "current release: publish its content again, or name another one with --release",
                        back.number));
}

}  // namespace

void setup_rollback(CLI::App& app) {
    auto options = std::make_shared<RollbackOptions>();
    CLI::App* command = app.add_subcommand("rollback", "Make an older release a channel's current one again");
    add_publisher_options(*command, options->publisher);
    command
        ->add_option("--release", options->release, "Which one; without it: the one before the current one")
        ->type_name("NUMBER");
    command->add_flag("--json", options->json, "Print one JSON document");
    show_in_help(*command, {"--key", "--release", "--json"});
    command->group(kChannelCommands);
    command->footer(
        "Followers keep older releases: they switch at once, without a download.\n"
        "Examples:\n"
        "  shoal rollback camera/latest --key camera.key\n"
        "  shoal rollback camera/latest --release 41 --key camera.key");
    command->callback([options] { run_rollback(*options); });
}

}  // namespace shoal::client
