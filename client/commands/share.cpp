#include "client/commands/share.hpp"

#include <CLI/CLI.hpp>
#include <ctime>
#include <memory>

#include "client/commands/report.hpp"
#include "client/commands/seeding.hpp"
#include "client/commands/share_each.hpp"
#include "client/content/arriving_file.hpp"
#include "client/content/existing_content.hpp"
#include "client/content/source_check.hpp"
#include "common/cli/help.hpp"
#include "common/cli/options.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/open_files.hpp"
#include "common/posix/stop_signal.hpp"
#include "manifest/create.hpp"
#include "manifest/manifest.hpp"
#include "manifest/origin/origin.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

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
        throw Error(ExitCode::kFileSystem, path.string(), "is there already, and is another torrent",
                    "--force replaces it, -o chooses another name");
    }
    write_file_atomically(path, bytes, force ? Overwrite::kYes : Overwrite::kNo);
}

manifest::CreateOptions create_options(const ShareOptions& options, const fs::path& torrent) {
    manifest::CreateOptions create = manifest_options(options);
    create.ignore = {torrent};
    return create;
}

/// What is shared: on this machine by now, with its manifest.
struct Shared {
    fs::path content;
    fs::path torrent;
    manifest::CreatedManifest created;
};

/// @param facts  gets the content's name as soon as it is known
Shared share_path(const ShareOptions& options, ContentFacts& facts, Report& report,
                  const manifest::CreateProgressFunction& progress) {
    if (!is_there(options.content)) throw file_error(options.content.string(), ENOENT);
    Shared shared;
    shared.content = fs::canonical(options.content);
    facts.name = shared.content.filename().string();
    shared.torrent = fs::absolute(options.torrent.value_or(facts.name + ".torrent"));
    manifest::CreateOptions create = create_options(options, shared.torrent);
    create.content = shared.content;
    SourceCheck({options.common.private_key})
        .run(manifest::walk_content(create.content, manifest::walk_options(create)),
             [&](const std::string& warning) { report.warning(facts, warning); });
    shared.created = manifest::create_manifest(create, progress);
    return shared;
}

/// Downloads the content into this folder while it is hashed.
Shared share_url(const ShareOptions& options, ContentFacts& facts,
                 const manifest::CreateProgressFunction& progress) {
    const origin::Origin origin = origin::open_origin(
        {options.content.string(), options.s3.endpoint, options.s3.region, options.s3.presign},
        static_cast<std::int64_t>(std::time(nullptr)));
    manifest::CreateOptions named;
    named.name = origin.name;
    facts.name = manifest::choose_name(named);
    Shared shared;
    shared.content = fs::absolute(facts.name);
    shared.torrent = fs::absolute(options.torrent.value_or(facts.name + ".torrent"));
    ArrivingFile file(shared.content, options.force);
    shared.created = origin::create_manifest(create_options(options, shared.torrent), origin, progress,
                                             [&](std::string_view bytes) { file.append(bytes); });
    file.deliver();
    return shared;
}

}  // namespace

manifest::CreateOptions manifest_options(const ShareOptions& options) {
    manifest::CreateOptions create;
    create.content = options.content;
    using torrentgen::Selects;
    const bool remote = origin::is_remote(options.content.string());
    apply_tree_options(options.tree,
                       options.each ? Selects::kEach
                       : remote     ? Selects::kUrl
                                    : Selects::kTree,
                       create);
    create.piece_size = options.piece_size;
    if (!options.trackers.empty()) create.trackers = {options.trackers};
    create.web_seeds = options.web_seeds;
    return create;
}

void setup_share(CLI::App& app) {
    auto options = std::make_shared<ShareOptions>();
    CLI::App* command = app.add_subcommand("share", "Make a torrent of a file or folder and serve it");
    command
        ->add_option("PATH", options->content,
                     "The file or folder to share; also http(s)://... or s3://BUCKET/KEY, which is "
                     "downloaded into this folder and becomes a web seed")
        ->required();
    command
        ->add_option("-t,--tracker,--announce", options->trackers,
                     "The tracker where the others find this machine, again for another one")
        ->type_name("URL")
        ->allow_extra_args(false);
    command->add_option("-w,--web-seed", options->web_seeds, "A URL that has the same content (BEP 19)")
        ->type_name("URL")
        ->allow_extra_args(false);
    command
        ->add_option("-o,--output", options->torrent,
                     "Where to write the torrent, with --each a folder; without it: NAME.torrent or "
                     "NAME.torrents here")
        ->type_name("TORRENT");
    command->add_flag("--each", options->each,
                      "A torrent for each file and each folder in PATH; what did not change since the last "
                      "time is not read again");
    add_tree_options(*command, options->tree, true);
    add_size(*command, "--piece-size", options->piece_size, "Without it: 5MiB");
    add_s3_options(*command, options->s3);
    add_duration(*command, "--seed-for", options->seed_for,
                 "Stop after this long; without it: when interrupted");
    command->add_flag("-f,--force", options->force, "Replace another torrent of the same name");
    add_common_options(*command, options->common);
    show_in_help(*command, {"--tracker", "--web-seed", "--output", "--each", "--piece-size", "--seed-for",
                            "--force", "--listen", "--limit-up", "--json", "--quiet"});
    command->footer(
        "Examples:\n  shoal share model.bin --tracker http://tracker:6969/announce\n"
        "  shoal share /srv/models -t http://tracker:6969/announce -w http://files/");
    command->callback([options] { options->each ? run_share_each(*options) : run_share(*options); });
}

void run_share(const ShareOptions& options) {
    allow_many_open_files(kManyOpenFiles);
    StopSignal stop;
    Report report(options.common.json, options.common.quiet);
    ContentFacts facts;
    try {
        const auto progress = [&](const manifest::CreateProgress& done) {
            report.checking(facts, done.bytes_done, done.bytes_total);
            return !stop.requested();
        };
        const bool remote = origin::is_remote(options.content.string());
        if (!remote && options.s3.presign)
            throw Error(ExitCode::kUsage, "--presign", "signs URLs of s3:// alone",
                        "name s3://BUCKET/KEY as PATH");
        const auto [content, torrent, created] =
            remote ? share_url(options, facts, progress) : share_path(options, facts, report, progress);
        for (const std::string& warning : created.warnings) report.warning(facts, warning);
        facts = facts_of(created.bytes, torrent.string());
        save_torrent(torrent, created.bytes, options.force);
        report.shared(facts, torrent,
                      manifest::magnet_link(manifest::parse_manifest(created.bytes, torrent.string())));
        seed_until_stopped(options.common, {created.bytes, content, options.seed_for}, facts, report, stop);
    } catch (const Error& error) {
        report.failed(facts, error);
        throw;
    }
}

}  // namespace shoal::client
