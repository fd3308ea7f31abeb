#include "client/commands/options.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "client/metainfo/torrent_list.hpp"
#include "common/cli/command_doc.hpp"
#include "common/posix/secret_file.hpp"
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
    Job job{report, stop, {}, common.profile.limit_down};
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
    command.add_flag("--json", as_json, "Print the result as JSON");
    const OptionGroup group(command, "Daemon");
    add_value(command, "--rpc", rpc.addresses, "HOST",
              "Address of the daemon; HOST, HOST:PORT, unix:PATH, unix:@USER or a URL; local is your own or "
              "the service's. For several daemons, repeat the option, separate them with commas, use a range "
              "such as 'gpu[01-64]', or pass @FILE with one address per line")
        ->default_str(remote::RpcAddress().name);
    add_value(command, "--rpc-auth", rpc.auth, "USER:PASSWORD",
              "Credentials for the daemon; prefer --rpc-auth-file or the variable SHOAL_RPC_AUTH, which "
              "applies to all commands");
    add_value(command, "--rpc-auth-file", rpc.auth_file, "FILE", "Read USER:PASSWORD from this file");
    add_value(command, "--rpc-token-file", rpc.token_file, "FILE", "Read a bearer token from this file");
}

remote::RpcTargets with_service_credentials(remote::RpcTargets rpc) {
    if (!rpc.auth.empty() || !rpc.auth_file.empty() || !rpc.token_file.empty()) return rpc;
    rpc.token_file = credential_file("shoal.rpc-token");
    if (rpc.token_file.empty()) rpc.auth_file = credential_file("shoal.rpc-auth");
    return rpc;
}

void add_torrent_arguments(CLI::App& command, std::vector<std::string>& torrents, bool required) {
    command
        .add_option("TORRENT", torrents,
                    "ID, name, label, info-hash or hash prefix, or 'all'; 'shoal list' shows the IDs")
        ->type_name(kDaemonsTorrent)
        ->required(required);
}

CLI::Validator known_word(const std::string& kind, const std::vector<std::string>& words) {
    return CLI::Validator(
        [kind, words](const std::string& text) {
            if (std::ranges::contains(words, text)) return std::string();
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
            "Priority (high, normal or low); torrents with a higher one start first, and their origin sends "
            "them first")
        ->type_name("WORD")
        ->check(known_word("priority", remote::priority_words()));
}

void add_limit_options(CLI::App& command, remote::RateLimits& limits) {
    add_rate_argument(command, "--down", limits.down, "Download rate limit; 'unlimited' removes it");
    add_rate_argument(command, "--up", limits.up, "Upload rate limit; 'unlimited' removes it");
}

void add_torrent_options(CLI::App& command, remote::AddOptions& options) {
    add_value(command, "--dir", options.folder, "DIR", "Download directory on the daemon's host");
    command.add_flag("--paused", options.paused, "Add without starting; 'shoal resume' starts it");
    add_priority_option(command, options.priority);
    add_value(command, "--label", options.labels, "WORD", "Attach this label; repeatable");
    add_value(command, "--files", options.files, "GLOB",
              "Download only the files that match; repeatable. Examples: '*.json', 'train/*'");
    add_value(command, "--reuse", options.reuse, "PATH",
              "Reuse data from this older version; it must be on the daemon's host, and is not modified");
    command.add_flag("-f,--force", options.force,
                     "Replace existing content of the same name; this happens after the download is "
                     "verified. Without --reuse, unchanged data is taken from the existing content");
    command.add_flag("--keep-old", options.keep_old,
                     "Like --force, but keep the replaced content as NAME.old");
}

void add_torrent_list_options(CLI::App& command, TorrentListOptions& options) {
    add_value(command, "--from-list", options.from_list, "FILE",
              "Read more torrents from this file; one per line, and - is standard input");
    add_value(command, "--sort", options.order, "WORD",
              "Order in which torrents start; given is as listed, size is largest first")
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
