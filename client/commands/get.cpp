#include "client/channels/publish/named_release.hpp"
#include "client/commands/commands.hpp"
#include "client/commands/common_options.hpp"
#include "client/commands/get_from_store.hpp"
#include "client/commands/options.hpp"
#include "client/metainfo/resolve.hpp"
#include "client/output/print.hpp"
#include "client/receive/download/get_queue.hpp"
#include "common/posix/open_files.hpp"
#include "sources/release_store.hpp"

namespace shoal::client {
namespace {

struct GetOptions {
    CommonOptions common;
    TorrentListOptions list;
    GetQueueOptions queue;
    S3Options s3;
};

/// Returns whether the command names an s3:// or hf:// URL. Throws Error for what needs a torrent instead.
bool names_store(const GetQueueOptions& queue) {
    const auto url = std::ranges::find_if(queue.torrents, [](const std::string& text) {
        return !sources::store_url(text).empty() && !text.ends_with(".torrent");
    });
    if (url == queue.torrents.end()) return false;
    if (queue.torrents.size() > 1)
        throw Error(ExitCode::kUsage, *url, "cannot be downloaded together with others",
                    "run 'shoal get' separately for it");
    const DownloadOptions& download = queue.download;
    const SeedingGoals& goals = download.goals;
    if (download.keep_old || !download.reuse.empty() || !queue.on_done.empty() ||
        (goals.any() && goals.seed_for != std::chrono::milliseconds(0)))
        throw Error(ExitCode::kUsage, *url, "--keep-old, --reuse, --on-done and seeding need a torrent",
                    "create one with 'shoal share', or leave the option out");
    return true;
}

void run_get(const GetOptions& options) {
    allow_many_open_files(kManyOpenFiles);
    GetQueueOptions queue = options.queue;
    queue.torrents = listed_torrents(queue.torrents, options.list);
    queue.download.advice = {"choose another directory with -o", "replace it with --force",
                             "--force deletes them",
                             "check that a seed is running, or pass its address with --peer HOST:PORT"};
    const std::size_t torrents = queue.torrents.size();
    std::vector<Error> errors;
    const auto download = [&](Job& job) {
        if (!queue.download.reuse.empty() && torrents > 1)
            throw Error(ExitCode::kUsage, "--reuse", "works with only one torrent",
                        "run 'shoal get' separately for each torrent");
        if (names_store(queue))
            return get_from_store(queue.torrents.front(), options.s3, queue.download, job);
        queue.download.uses_stores = std::ranges::all_of(queue.torrents, [](const std::string& text) {
            return ReleaseReference::parse(text).has_value();
        });
        queue.load = [&](const std::string& torrent) {
            return load_torrent(torrent, options.common.fleet, job);
        };
        // One alone is judged before anything begins.
        if (torrents == 1) queue.first = queue.load(queue.torrents.front());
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
    auto [command, options] = add_command(app, "get", "Download and verify torrents", run_get);
    DownloadOptions& download = options.queue.download;
    command.add_option(
        "TORRENT", options.queue.torrents,
        "A .torrent file, URL, magnet link or CHANNEL@N; also an s3:// or hf:// URL of content, a directory "
        "of .torrent files, or - for standard input. Several torrents are downloaded in parallel");
    add_torrent_list_options(command, options.list);
    add_value(command, "--parallel", options.queue.parallel, "N", "Maximum number of simultaneous downloads")
        ->check(CLI::Range(1u, 100'000u))
        ->capture_default_str();
    add_value(command, "-o,--output", download.target, "DIR", "Download directory")
        ->check(not_empty())
        ->default_str(".");
    add_value(command, "--files", download.files, "GLOB",
              "Download only the files that match; repeatable. Examples: '*.json', 'train/*'");
    add_value(command, "--tracker", download.trackers, "URL", "Also use this tracker; repeatable");
    add_duration(command, "--seed-for", download.goals.seed_for,
                 "Seed for this long after the download; 0 exits at once. By default it seeds while peers "
                 "need data, for at most the download's duration or 10s, whichever is longer");
    add_value(command, "--seed-ratio", download.goals.ratio, "NUMBER",
              "Seed until the uploaded data is this multiple of the content's size")
        ->check(not_negative());
    add_value(command, "--until-peers-done", download.goals.peers_done, "NUMBER",
              "Seed until this many other peers are complete")
        ->check(not_negative());
    add_duration(command, "--timeout", download.timeout,
                 "Fail after this long without progress (exit code 4)");
    add_value(command, "--on-done", options.queue.on_done, "COMMAND",
              "Run this shell command after each download; its environment has SHOAL_HOOK_PATH, _NAME, "
              "_HASH, _DIR, _SIZE, _DOWNLOADED and _SECONDS");
    add_value(command, "--reuse", download.reuse, "PATH",
              "Reuse data from this older version; only the changes are downloaded, and the older version is "
              "not modified");
    command.add_flag("-f,--force", download.force, "Replace existing content of the same name");
    command.add_flag("--keep-old", download.keep_old,
                     "Like --force, but keep the replaced content as NAME.old");
    add_sync_option(command, download.sync);
    add_s3_options(command, options.s3);
    add_md5_option(command, options.s3);
    add_common_options(command, options.common);
    show_in_help(command, {"--output", "--files", "--tracker", "--peer", "--listen", "--seed-for",
                           "--timeout", "--on-done", "--reuse", "--force", "--json"});
    command.footer(
        "Examples:\n  shoal get model.torrent -o /srv/models --timeout 10m\n"
        "  shoal get manifests/ -o /srv/clips --json\n"
        "  shoal get https://example.com/model.torrent --files '*.json' --seed-for 1h");
}

}  // namespace shoal::client
