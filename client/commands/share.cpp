#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/fleet/current_fleet.hpp"
#include "client/seeding/share_each.hpp"
#include "common/cli/s3_options.hpp"
#include "common/posix/open_files.hpp"
#include "manifest/options/tree_options.hpp"

namespace shoal::client {
namespace {

struct ShareCommand {
    CommonOptions common;
    ShareOptions share;
    torrentgen::TreeOptions tree;
    S3Options s3;
    std::vector<std::string> trackers;
    std::optional<std::chrono::milliseconds> seed_for;
    bool each = false;
};

ShareOptions share_options(const ShareCommand& options) {
    using torrentgen::Selects;
    ShareOptions share = options.share;
    const Selects one = origin::is_remote(share.create.content.string()) ? Selects::kUrl : Selects::kTree;
    apply_tree_options(options.tree, options.each ? Selects::kEach : one, share.create);
    if (const auto urls = fleet_trackers(options.trackers); !urls.empty()) share.create.trackers = {urls};
    share.origin = {{}, options.s3.endpoint, options.s3.region, options.s3.presign};
    share.secrets = {options.common.private_key};
    return share;
}

void run_share(const ShareCommand& options) {
    allow_many_open_files(kManyOpenFiles);
    const auto body = [&](Job& job) {
        const ShareOptions share = share_options(options);
        if (options.each)
            return share_each(share, seeding_options(options.common, options.seed_for), job.report, job.stop);
        Seed seed = make_share(share, job);
        seed_until_stopped(std::move(seed), seeding_options(options.common, options.seed_for), job);
    };
    run_job(options.common, body, options.each ? 2 : 1);
}

}  // namespace

void setup_share(CLI::App& app) {
    auto [command, options] =
        add_command(app, "share", "Create a torrent of a file or directory and seed it", run_share);
    command
        .add_option("PATH", options.share.create.content,
                    "The file or directory to share; an http(s):// or s3://BUCKET/KEY URL is downloaded into "
                    "the current directory and becomes a web seed")
        ->required();
    add_value(command, "-t,--tracker,--announce", options.trackers, "URL",
              "Announce URL of a tracker; repeatable");
    add_value(command, "-w,--web-seed", options.share.create.web_seeds, "URL",
              "URL that serves the same content (BEP 19); repeatable");
    add_value(
        command, "-o,--output", options.share.torrent, "TORRENT",
        "Where to write the torrent; default: NAME.torrent, or with --each the directory NAME.torrents");
    command.add_flag("--each", options.each,
                     "Create one torrent for each entry of PATH; entries that have not changed since the "
                     "last run are not hashed again");
    add_tree_options(command, options.tree, true);
    add_size(command, "--piece-size", options.share.create.piece_size, "Piece size; default: 5MiB");
    add_s3_options(command, options.s3);
    add_duration(command, "--seed-for", options.seed_for,
                 "Stop seeding after this long; by default it seeds until it is interrupted");
    command.add_flag("-f,--force", options.share.force, "Overwrite an existing torrent file");
    add_common_options(command, options.common);
    show_in_help(command, {"--tracker", "--web-seed", "--output", "--each", "--piece-size", "--seed-for",
                           "--force", "--listen", "--limit-up", "--json", "--quiet"});
    command.footer(
        "Examples:\n  shoal share model.bin --tracker http://tracker:6969/announce\n"
        "  shoal share /srv/models -t http://tracker:6969/announce -w http://files/");
}

}  // namespace shoal::client
