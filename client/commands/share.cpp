#include <fmt/format.h>

#include <deque>
#include <map>

#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/commands/remote_sources.hpp"
#include "client/content/existing_content.hpp"
#include "client/send/prepare.hpp"
#include "client/send/range_fetcher.hpp"
#include "client/send/source_check.hpp"
#include "client/send/user_cache.hpp"
#include "common/cli/s3_options.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/open_files.hpp"
#include "common/text/units.hpp"
#include "manifest/each/create_each.hpp"
#include "manifest/options/tree_options.hpp"
#include "manifest/private_paths.hpp"
#include "sources/local_source.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

struct ShareCommand {
    CommonOptions common;
    std::string location;
    manifest::CreateOptions create;
    std::optional<fs::path> torrent;
    torrentgen::TreeOptions tree;
    S3Options s3;
    std::vector<std::string> trackers;
    std::optional<std::chrono::milliseconds> seed_for;
    bool each = false;
    bool force = false;
};

/// Manifests from two versions of shoal differ in the name of their creator, which does not count.
bool is_same_torrent(const std::string& one, const std::string& other) {
    try {
        const manifest::Manifest left = manifest::parse_manifest(one, "torrent");
        const manifest::Manifest right = manifest::parse_manifest(other, "torrent");
        return left.info_hash() == right.info_hash() && left.trackers == right.trackers &&
               left.web_seeds == right.web_seeds;
    } catch (const Error&) {
        return false;
    }
}

/// Writes the manifest, unless the same one is there from an earlier run.
void save_torrent(const fs::path& path, const std::string& bytes, bool force) {
    if (!force && is_there(path)) {
        if (is_same_torrent(read_file(path, manifest::kMaxManifestBytes), bytes)) return;
        throw Error(ExitCode::kFileSystem, path.string(), "already exists and is a different torrent",
                    "replace it with --force, or choose another name with -o");
    }
    write_file_atomically(path, bytes, force ? Overwrite::kYes : Overwrite::kNo,
                          manifest::manifest_file_mode(manifest::parse_manifest(bytes, path.string())));
}

/// Stores a source from a server in the current directory, and makes that the content.
void download_here(const ShareCommand& options, std::shared_ptr<sources::ContentSource> source,
                   manifest::CreateOptions& create, Job& job) {
    create.name = job.facts.name;
    create.content = fs::absolute(manifest::choose_name(create));
    if (fs::is_directory(fs::symlink_status(create.content)))
        throw Error(ExitCode::kFileSystem, create.content.string(), "already exists",
                    "share that directory by its path, or move it away");
    if (!options.force && is_there(create.content))
        throw Error(ExitCode::kFileSystem, create.content.string(), "already exists",
                    "share that file with --web-seed, or pass --force to replace it");
    const RemoteContent remote = list_remote(std::move(source), create, job);
    if (const std::string url = remote.web_seed(); !url.empty())
        create.web_seeds.insert(create.web_seeds.begin(), url);
    const auto copy = remote.beside(create.content);
    RangeFetcher(copy, SourceCheck({options.common.private_key})).finish(job.on_hashed(), job.warn());
    copy->move_to(create.content, options.force);
}

void share_one(const ShareCommand& options, manifest::CreateOptions create, Job& job) {
    const fs::path torrent = fs::absolute(options.torrent.value_or(job.facts.name + ".torrent"));
    create.ignore = {torrent};
    SeedingReport seeding(seeding_options(options.common, options.seed_for), job);
    {
        UserCache cache(create.content, ".share");
        Prepared prepared = prepare_share({create, job.warn(), job.on_hashed(), {options.common.private_key}},
                                          cache.record());
        cache.save(manifest::kDefaultPieceSize);
        for (const std::string& warning : prepared.warnings) job.warn()(warning);
        job.facts = prepared.seed.facts;
        save_torrent(torrent, prepared.seed.manifest, options.force);
        job.report.shared(job.facts, torrent, manifest::magnet_link(prepared.manifest));
        seeding.seeder().add(std::move(prepared.seed));
    }
    seeding.run();
}

/// Reports a failure at once and goes on with the other torrents, because the command may run for days.
struct EachReport final : SeedingReport {
    EachReport(const SeedingOptions& options, const Job& job)
        : SeedingReport(options, job), report(job.report) {}

    void on_failed(const Seed& seed, const Error& error) override { fail(seed.facts, error); }
    void fail(const ContentFacts& share, const Error& error) {
        report.failed(share, error);
        report.also_failed(error);
        failures.push_back(error.code());
    }

    Report& report;
    std::vector<ExitCode> failures;
};

void share_each(const ShareCommand& options, const manifest::CreateOptions& create, const Job& job) {
    if (create.content.empty()) throw file_error(options.location, ENOTDIR);
    const fs::path torrents = fs::absolute(options.torrent.value_or(job.facts.name + ".torrents"));
    const SourceCheck check({options.common.private_key});
    EachReport seeding(seeding_options(options.common, options.seed_for), job);
    std::deque<Seed> seeds;
    // These start before the hashing, so that a write during it is noticed.
    std::map<std::string, ContentWatch> unread;
    const auto inspect = [&](const std::string& name, const manifest::Walk& walk) {
        check.run(walk);
        unread.try_emplace(name, walk, canonical_content(create.content / name));
    };
    const auto take = [&](const each::BlobResult& result) {
        if (result.outcome == each::Outcome::kGone) return;
        try {
            if (result.error) throw *result.error;
            std::string bytes = read_file(result.manifest, manifest::kMaxManifestBytes);
            const auto parsed = manifest::parse_manifest(bytes, result.manifest);
            seeds.emplace_back(std::move(bytes), parsed, create.content / result.name);
            seeds.back().watch = std::move(unread.extract(result.name).mapped());
            job.report.shared_one(seeds.back().facts, result.manifest, manifest::magnet_link(parsed));
        } catch (const Error& error) {
            seeding.fail({result.name, ""}, error);
        }
    };
    each::create_each(
        {create, torrents, options.force, inspect},
        {take, [&](const each::EachProgress& done) { return job.on_hashed()(done.bytes); }, job.warn()});
    const std::size_t found = seeds.size() + seeding.failures.size();
    if (found == 0) throw Error(ExitCode::kFileSystem, create.content.string(), "contains nothing to share");
    job.report.shared_folder(torrents, seeds.size());
    if (!seeds.empty()) seeding.seeder().swarm();  // its failure is not that of one torrent
    for (; !seeds.empty(); seeds.pop_front()) {
        try {
            seeding.seeder().add(seeds.front());
        } catch (const Error& error) {
            seeding.on_failed(seeds.front(), error);
        }
    }
    if (seeding.seeder().size() > 0) seeding.run(true);
    if (!seeding.failures.empty())
        throw Error(seeding.failures.front(),
                    fmt::format("{} of {}", seeding.failures.size(), count_of(found, "torrent")),
                    "could not be shared", "see above");
}

void run_share(const ShareCommand& options) {
    allow_many_open_files(kManyOpenFiles);
    const auto body = [&](Job& job) {
        if (options.each && !options.tree.from_list.empty())
            throw Error(ExitCode::kUsage, "--from-list", "cannot be combined with --each",
                        "select entries with --include and --exclude");
        auto source = sources::open_source(options.location, options.s3, true);
        manifest::CreateOptions create = options.create;
        create.content = source->path();
        apply_tree_options(options.tree, create);
        if (const auto urls = options.common.fleet.trackers(options.trackers); !urls.empty())
            create.trackers = {urls};
        if (!create.content.empty()) {  // a symbolic link is shared under the name of its target
            create.content = canonical_content(create.content);
            source = std::make_unique<sources::LocalSource>(create.content);
        }
        manifest::check_options(create);
        if (options.each) return share_each(options, create, {job.report, job.stop, {source->name(), ""}});
        job.facts.name = source->name();
        if (create.content.empty()) download_here(options, std::move(source), create, job);
        share_one(options, create, job);
    };
    run_job(options.common, body, options.each ? 2 : 1);
}

}  // namespace

void setup_share(CLI::App& app) {
    auto [command, options] =
        add_command(app, "share", "Create a torrent of a file or directory and seed it", run_share);
    command
        .add_option(
            "PATH", options.location,
            "The file, directory or URL to share; an hf://, s3:// or http(s):// URL is downloaded into "
            "the current directory first")
        ->required();
    add_value(command, "-t,--tracker", options.trackers, "URL", "Announce URL of a tracker; repeatable");
    add_value(command, "-w,--web-seed", options.create.web_seeds, "URL",
              "URL that serves the same content (BEP 19); repeatable");
    add_value(
        command, "-o,--output", options.torrent, "TORRENT",
        "Where to write the torrent; default: NAME.torrent, or with --each the directory NAME.torrents");
    command.add_flag("--each", options.each,
                     "Create one torrent for each entry of PATH; entries that have not changed since the "
                     "last run are not hashed again");
    add_tree_options(command, options.tree);
    add_size(command, "--piece-size", options.create.piece_size, "Piece size; default: 5MiB");
    add_s3_options(command, options.s3);
    add_presign_option(command, options.s3);
    add_md5_option(command, options.s3);
    add_duration(command, "--seed-for", options.seed_for,
                 "Stop seeding after this long; by default it seeds until it is interrupted");
    command.add_flag("-f,--force", options.force, "Overwrite an existing torrent file");
    add_common_options(command, options.common);
    show_in_help(command, {"--tracker", "--web-seed", "--output", "--each", "--seed-for", "--force",
                           "--listen", "--json", "--quiet"});
    command.footer(
        "Examples:\n  shoal share model.bin --tracker http://tracker:6969/announce\n"
        "  shoal share /srv/models -t http://tracker:6969/announce -w http://files/");
}

}  // namespace shoal::client
