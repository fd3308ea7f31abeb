#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/download/get_queue.hpp"
#include "client/output/print.hpp"
#include "client/source/resolve.hpp"
#include "common/posix/open_files.hpp"

namespace shoal::client {
namespace {

struct GetOptions {
    CommonOptions common;
    TorrentListOptions list;
    GetQueueOptions queue;
};

void run_get(const GetOptions& options) {
    allow_many_open_files(kManyOpenFiles);
    GetQueueOptions queue = options.queue;
    queue.torrents = listed_torrents(queue.torrents, options.list);
    const std::size_t torrents = queue.torrents.size();
    std::vector<Error> errors;
    const auto download = [&](Job& job) {
        if (!queue.download.reuse.empty() && torrents > 1)
            throw Error(ExitCode::kUsage, "--reuse", "is for one torrent", "call get once for each");
        // One alone is judged before anything begins.
        if (torrents == 1)
            queue.first = load_source(queue.torrents.front(), [&job] { return job.stop.requested(); });
        const std::unique_ptr<Swarm> swarm = open_swarm(session_profile(options.common, false));
        queue.download.force = queue.download.force || queue.download.keep_old;
        queue.download.peers = resolve_peers(options.common.peers);
        queue.download.web_seeds = web_seed_rules(options.common.profile);
        queue.on_event = [&](const Event& event) { require_listeners(event, options.common.profile); };
        errors = run_get_queue(std::move(queue), *swarm, job.report, job.stop);
    };
    run_job(options.common, download, torrents);
    for (std::size_t i = 1; i < errors.size(); ++i) print_error(errors[i].what());
    if (!errors.empty()) throw Error(errors.front());
}

}  // namespace

void setup_get(CLI::App& app) {
    auto [command, options] = add_command(app, "get", "Download, verify and put into place", run_get);
    DownloadOptions& download = options.queue.download;
    command.add_option("TORRENT", options.queue.torrents,
                       "A .torrent file or a folder of them, - for standard input, an http(s) URL of one, "
                       "or a magnet link; several are "
                       "downloaded side by side");
    add_torrent_list_options(command, options.list);
    add_value(command, "--parallel", options.queue.parallel, "N",
              "How many download at a time, where there are more")
        ->check(CLI::Range(1u, 100'000u))
        ->capture_default_str();
    add_value(command, "-o,--output", download.target, "DIR", "The folder to download into")
        ->check(not_empty())
        ->default_str(".");
    add_value(command, "--files", download.files, "GLOB",
              "Download only files that this matches, again for more: '*.json', 'train/*'");
    add_value(command, "--tracker,--announce", download.trackers, "URL",
              "Ask this tracker too, again for another one");
    add_duration(
        command, "--seed-for", download.goals.seed_for,
        "Seed this long when done, 0 not at all. Without it: while others still need it, at most as long "
        "as the download took, or 10s");
    add_value(command, "--seed-ratio", download.goals.ratio, "NUMBER",
              "Seed until this many times the content was sent")
        ->check(not_negative());
    add_value(command, "--until-peers-done", download.goals.peers_done, "NUMBER",
              "Seed until this many other peers have everything")
        ->check(not_negative());
    add_duration(command, "--timeout", download.timeout,
                 "Give up after this long without progress (exit code 4)");
    add_value(command, "--on-done", options.queue.on_done, "COMMAND",
              "Run this shell command when it is in its place; once for each; SHOAL_HOOK_PATH, _NAME, "
              "_HASH, _DIR, "
              "_SIZE, _DOWNLOADED and _SECONDS are in its environment");
    add_value(command, "--reuse", download.reuse, "PATH",
              "An older version of the content: only what changed is downloaded, and it stays as it is");
    command.add_flag("-f,--force", download.force, "Replace other content of the same name");
    command.add_flag("--keep-old", download.keep_old,
                     "Replace it, and leave the old content beside it as NAME.old");
    command.add_flag(
        "--sync", download.sync,
        "Wait until the content is safe on the disk before it gets its name: a power cut then never leaves "
        "a name with other bytes");
    add_common_options(command, options.common);
    show_in_help(command, {"--output", "--files", "--tracker", "--peer", "--listen", "--seed-for",
                           "--timeout", "--on-done", "--reuse", "--force", "--json"});
    command.footer(
        "Examples:\n  shoal get model.torrent -o /srv/models --timeout 10m\n"
        "  shoal get manifests/ -o /srv/clips --json\n"
        "  shoal get http://tracker:6969/model.torrent --files '*.json' --seed-for 1h");
}

}  // namespace shoal::client
