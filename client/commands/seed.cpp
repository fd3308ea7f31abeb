#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "common/posix/open_files.hpp"

namespace shoal::client {
namespace {

struct SeedOptions {
    CommonOptions common;
    std::string torrent;
    std::filesystem::path content;
    std::optional<std::chrono::milliseconds> seed_for;
};

void run_seed(const SeedOptions& options) {
    allow_many_open_files(kManyOpenFiles);
    run_job(options.common, [&](Job& job) {
        Seed seed = verify_seed(options.torrent, options.content, job);
        seed_until_stopped(std::move(seed), seeding_options(options.common, options.seed_for), job);
    });
}

}  // namespace

void setup_seed(CLI::App& app) {
    auto [command, options] =
        add_command(app, "seed", "Verify existing content against a torrent and seed it", run_seed);
    command.add_option("TORRENT", options.torrent, "A .torrent file or its http(s) URL; - is standard input")
        ->required();
    command.add_option("PATH", options.content, "The content, or the directory that contains it")->required();
    add_duration(command, "--seed-for", options.seed_for,
                 "Stop seeding after this long; by default it seeds until it is interrupted");
    add_common_options(command, options.common);
    show_in_help(command, {"--seed-for", "--listen", "--peer", "--limit-up", "--rack", "--json", "--quiet"});
    command.footer(
        "Examples:\n  shoal seed model.torrent /srv/models/model.bin --listen :6881\n"
        "  shoal seed model.torrent /srv/models --limit-up 100MB/s --seed-for 2h");
}

}  // namespace shoal::client
