#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/content/existing_content.hpp"
#include "client/metainfo/torrent_source.hpp"
#include "common/posix/open_files.hpp"
#include "manifest/find_content.hpp"

namespace shoal::client {
namespace {

struct SeedOptions {
    CommonOptions common;
    std::string torrent;
    std::filesystem::path content;
    std::optional<std::chrono::milliseconds> seed_for;
};

Seed verify_seed(const SeedOptions& options, Job& job) {
    const TorrentSource source = load_torrent(options.torrent, options.common.fleet, job);
    if (!source.magnet.empty()) {
        throw Error(ExitCode::kUsage, options.torrent, "a magnet link has no piece hashes",
                    "pass the .torrent file, or download the content with 'shoal get'");
    }
    const manifest::Manifest manifest = manifest::parse_manifest(source.manifest, source.label);
    job.facts = facts_of(manifest);
    job.report.metadata(job.facts);
    if (const std::string remark = manifest::remark_on(manifest); !remark.empty())
        job.report.warning(job.facts, remark);
    const std::filesystem::path content = manifest::find_content(manifest, options.content);
    Seed seed(source.manifest, manifest,
              content);  // before the hashing, so that a write during it is noticed
    manifest::PieceLayers layers;
    const std::string differs =
        difference(source.manifest, manifest, content, manifest::Match::kBytes, job.on_hashed(), &layers);
    if (!differs.empty()) {
        throw Error(ExitCode::kMismatch, content.string(), "does not match the torrent: " + differs,
                    "'torrentgen verify' lists every difference");
    }
    // Peers ask for the layers that the manifest lacks, and a seed that has none could not answer.
    if (!layers.empty()) seed.manifest = manifest::add_piece_layers(source.manifest, layers, source.label);
    return seed;
}

void run_seed(const SeedOptions& options) {
    allow_many_open_files(kManyOpenFiles);
    run_job(options.common, [&](Job& job) {
        SeedingReport seeding(seeding_options(options.common, options.seed_for), job);
        seeding.seeder().add(verify_seed(options, job));
        seeding.run();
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
    show_in_help(command, {"--seed-for", "--listen", "--peer", "--limit-up", "--zone", "--json", "--quiet"});
    command.footer(
        "Examples:\n  shoal seed model.torrent /srv/models/model.bin --listen :6881\n"
        "  shoal seed model.torrent /srv/models --limit-up 100MB/s --seed-for 2h");
}

}  // namespace shoal::client
