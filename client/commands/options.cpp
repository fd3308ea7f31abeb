#include "client/commands/options.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "client/source/torrent_list.hpp"
#include "common/cli/command_doc.hpp"
#include "common/text/nearest.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

void add_rate_argument(CLI::App& command, const std::string& name, std::optional<std::uint64_t>& rate,
                       const std::string& help) {
    command
        .add_option_function<std::string>(
            name,
            [&rate, name](const std::string& text) {
                rate = parse_rate(text);
                if (!rate)
                    throw CLI::ValidationError(
                        name, fmt::format("'{}' is not understood, write it like 300MB/s", text));
            },
            help)
        ->type_name("RATE");
}

}  // namespace

void run_job(const CommonOptions& common, const std::function<void(Job&)>& body, std::size_t torrents) {
    const StopSignal stop;
    Report report(common.json, common.quiet, torrents);
    Job job{report, stop};
    try {
        body(job);
    } catch (const Error& error) {
        report.failed(job.facts, error);
        throw;
    }
}

SeedingOptions seeding_options(const CommonOptions& common,
                               std::optional<std::chrono::milliseconds> seed_for) {
    return {session_profile(common, true), common.peers, seed_for};
}

void add_rpc_options(CLI::App& command, remote::RpcTargets& rpc, bool& as_json) {
    command.add_flag("--json", as_json, "Print one JSON document on standard output");
    const OptionGroup group(command, "Daemon");
    add_value(
        command, "--rpc", rpc.addresses, "HOST",
        "HOST or HOST:PORT of the daemon; also unix:PATH or a URL; several: again, with commas, or @FILE "
        "with one a line")
        ->default_str(remote::RpcAddress().name);
    add_value(command, "--rpc-auth", rpc.auth, "USER:PASSWORD",
              "For the control port; better in the environment (SHOAL_RPC_AUTH, of all commands) or a file");
    add_value(command, "--rpc-auth-file", rpc.auth_file, "FILE", "A file that holds USER:PASSWORD");
    add_value(command, "--rpc-token-file", rpc.token_file, "FILE", "A file that holds a token");
}

void add_torrent_arguments(CLI::App& command, std::vector<std::string>& torrents, bool required) {
    command
        .add_option("TORRENT", torrents,
                    "Its number in 'shoal list', info-hash or the hash's beginning, name, or label; or 'all'")
        ->type_name(kDaemonsTorrent)
        ->required(required);
}

CLI::Validator known_word(const std::string& kind, const std::vector<std::string>& words) {
    return CLI::Validator(
        [kind, words](const std::string& text) {
            if (std::find(words.begin(), words.end(), text) != words.end()) return std::string();
            const auto meant = nearest(text, words);
            return meant
                       ? fmt::format("there is no {} '{}': did you mean '{}'?", kind, text, *meant)
                       : fmt::format("there is no {} '{}': they are {}", kind, text, fmt::join(words, ", "));
        },
        "");
}

void add_priority_option(CLI::App& command, std::optional<int>& priority) {
    command
        .add_option_function<std::string>(
            "--priority",
            [&priority](const std::string& word) {
                const auto& words = remote::priority_words();
                priority = static_cast<int>(std::find(words.begin(), words.end(), word) - words.begin()) - 1;
            },
            "high, normal or low: of torrents that wait for their turn, the highest begin first")
        ->type_name("WORD")
        ->check(known_word("priority", remote::priority_words()));
}

void add_limit_options(CLI::App& command, remote::RateLimits& limits) {
    add_rate_argument(command, "--down", limits.down,
                      "Receive at most this much; 'unlimited' lifts the limit");
    add_rate_argument(command, "--up", limits.up, "Send at most this much");
}

void add_torrent_options(CLI::App& command, remote::AddOptions& options) {
    add_value(command, "--dir", options.folder, "DIR", "Where the content goes, on the daemon's machine");
    command.add_flag("--paused", options.paused, "Wait for 'shoal resume'");
    add_priority_option(command, options.priority);
    add_value(command, "--label", options.labels, "WORD", "A word to find it by, again for another one");
    add_value(command, "--files", options.files, "GLOB",
              "Download only files that this matches, again for more: '*.json', 'train/*'");
    add_value(command, "--reuse", options.reuse, "PATH",
              "An older version, on the daemon's machine; only what changed is "
              "downloaded, and it stays as it is");
    command.add_flag(
        "-f,--force", options.force,
        "Replace other content of the same name; once the download is verified, and without --reuse "
        "that is where it starts");
    command.add_flag("--keep-old", options.keep_old,
                     "Replace it, and leave the old content beside it as NAME.old");
}

void add_torrent_list_options(CLI::App& command, TorrentListOptions& options) {
    add_value(command, "--from-list", options.from_list, "FILE",
              "Also what this file names, one a line; - is standard input");
    add_value(command, "--sort", options.order, "WORD",
              "What comes first of several: given (as named), size (the largest)")
        ->check(CLI::IsMember({"given", "size"}))
        ->capture_default_str();
}

std::vector<std::string> listed_torrents(const std::vector<std::string>& named,
                                         const TorrentListOptions& options) {
    std::vector<std::string> torrents = named_torrents(named, options.from_list);
    if (options.order == "size") largest_first(torrents);
    return torrents;
}

}  // namespace shoal::client
