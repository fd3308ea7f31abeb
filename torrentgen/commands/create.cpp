#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error.hpp"
#include "common/cli/choice.hpp"
#include "common/cli/help.hpp"
#include "common/cli/options.hpp"
#include "common/cli/s3_options.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/hex.hpp"
#include "manifest/create.hpp"
#include "manifest/manifest.hpp"
#include "manifest/open_writers.hpp"
#include "manifest/options/tree_options.hpp"
#include "manifest/private_paths.hpp"
#include "sources/content_source.hpp"
#include "sources/remote_file.hpp"
#include "torrentgen/commands/commands.hpp"
#include "torrentgen/commands/create_each.hpp"
#include "torrentgen/commands/options.hpp"
#include "torrentgen/commands/output.hpp"

namespace shoal::torrentgen {
namespace {

struct CreateOptions {
    std::string location;
    manifest::CreateOptions create;
    std::vector<std::string> announce;
    std::string output;
    std::string date;
    TreeOptions tree;
    std::vector<std::string> similar;
    S3Options s3;
    bool each = false;
    bool force = false;
    bool dry_run = false;
    bool json = false;
};

constexpr const char* kFooter =
    "A directory is taken whole, with its dot files, symbolic links, empty directories\n"
    "and executable bits. Files are sorted, and no date or host name is recorded, so\n"
    "the same content gives the same manifest on every machine.\n\n"
    "Examples:\n"
    "  torrentgen create model.bin -a http://tracker:6969/announce\n"
    "  torrentgen create dataset/ -a http://a/announce,http://b/announce\n"
    "  torrentgen create --each clips/ -o manifests/ -a http://tracker:6969/announce\n"
    "  torrentgen create src/ --exclude '*.o' --exclude build -o - | torrentgen show -\n"
    "  torrentgen create https://files.example/model.bin -a http://tracker:6969/announce\n"
    "  pg_dump db | tee db.sql | torrentgen create - --name db.sql -a http://tracker:6969/announce\n";

/// BEP 38 speaks of v1's info-hash; of v2's the first 20 bytes stand for it, as with trackers (BEP 52).
std::string similar_hash(const std::string& torrent) {
    const manifest::Manifest other = manifest::load_manifest(torrent);
    constexpr std::size_t kBytes = 20;
    const auto hash = from_hex<kBytes>(other.info_hash().substr(0, 2 * kBytes));
    return {hash.value().begin(), hash.value().end()};
}

/// Before hours of hashing, not after them.
void check_output(const CreateOptions& options) {
    if (options.output == "-") {
        if (options.json) {
            throw Error(ExitCode::kUsage, "--json",
                        "cannot be combined with '-o -', because both write to standard output",
                        "write the manifest to a file");
        }
        return;
    }
    struct stat status {};
    if (::stat(options.output.c_str(), &status) == 0) {
        if (S_ISDIR(status.st_mode)) throw file_error(options.output, EISDIR);
        if (!options.force) throw replaceable_error(options.output);
    }
    const auto folder = std::filesystem::absolute(options.output).parent_path();
    if (::stat(folder.c_str(), &status) != 0) throw file_error(options.output, errno);
}

/// Hashes a single file while it arrives, without storing it.
/// @param source  null: standard input
manifest::CreatedManifest hash_arriving(manifest::CreateOptions create, sources::ContentSource* source,
                                        HashingProgress& progress) {
    manifest::CreateProgress done;
    const auto stopped = [&] {
        if (const auto notices = source ? source->take_notices() : std::vector<std::string>();
            !notices.empty()) {
            progress.clear();
            print_warnings(notices);
        }
        return !progress(done);
    };
    manifest::Walk listing;
    const auto stream = [&](const hashing::ByteSink& hash) {
        const auto sink = [&](std::string_view bytes) {
            done.bytes_done += bytes.size();
            hash(bytes);
        };
        if (source == nullptr)
            return hashing::read_stream(STDIN_FILENO, "standard input", sink,
                                        [&](std::uint64_t) { return !stopped(); });
        listing = source->list(manifest::walk_options(create), stopped);
        if (!listing.single_file) throw file_error(create.name, EISDIR);
        const manifest::WalkedFile& file = listing.files.front();
        if (!file.web_seed.empty()) create.web_seeds.insert(create.web_seeds.begin(), file.web_seed);
        done.bytes_total = file.size;
        source->read(file, 0, file.size, sink, stopped);
    };
    const hashing::StreamHashes hashed = hashing::hash_stream(stream, manifest::hash_options(create));
    auto created = manifest::create_manifest_from_hashes(create, hashed.size, hashed.hashes);
    created.warnings.insert(created.warnings.end(), listing.warnings.begin(), listing.warnings.end());
    return created;
}

manifest::CreatedManifest hash_local(const manifest::CreateOptions& create,
                                     const manifest::CreateProgressFunction& progress) {
    manifest::Walk walk = manifest::walk_content(create.content, manifest::walk_options(create));
    manifest::refuse_open_files(walk, create.allow_open);
    return manifest::create_manifest(create, walk, progress);
}

/// A manifest for each file and folder in PATH.
void run_each(const CreateOptions& options) {
    const manifest::CreateOptions& create = options.create;
    const auto refuse = [](bool given, const char* option, const char* why, const char* what_to_do) {
        if (given) throw Error(ExitCode::kUsage, option, why, what_to_do);
    };
    refuse(options.output.empty() || options.output == "-", "--each",
           "needs an output directory for the manifests", "specify one with -o");
    refuse(!create.name.empty(), "--name",
           "cannot be combined with --each, which names each manifest after its content", "remove --name");
    refuse(options.dry_run, "--dry-run", "cannot be combined with --each", "remove one of the two options");
    refuse(create.chunk_index, "--chunk-index", "cannot be combined with --each",
           "remove one of the two options");
    refuse(create.content.empty(), "--each", "cannot be used with a URL or standard input",
           "pass a local directory as PATH");
    run_create_each({create, options.output, options.force}, options.json);
}

void run_create(CreateOptions options) {
    options.create.trackers = to_tiers(options.announce);
    options.create.date = parse_date(options.date);
    for (const std::string& torrent : options.similar)
        options.create.similar.push_back(similar_hash(torrent));
    const bool from_stdin = options.location == "-";
    if (sources::canonical_location(options.location).starts_with("hf://"))
        throw Error(ExitCode::kUsage, sources::without_query(options.location),
                    "a Hugging Face repository cannot be a web seed",
                    "use 'shoal share', which downloads and seeds it");
    const auto source = sources::open_source(options.location, options.s3, false);
    if (!from_stdin) options.create.content = source->path();
    const bool streamed = options.create.content.empty();
    if (options.each && !options.tree.from_list.empty())
        throw Error(ExitCode::kUsage, "--from-list", "cannot be combined with --each",
                    "select entries with --include and --exclude");
    apply_tree_options(options.tree, options.create);
    if (options.each) return run_each(options);
    if (from_stdin && (options.dry_run || options.tree.from_list == "-")) {
        throw Error(
            ExitCode::kUsage, "PATH -",
            "standard input can be read only once, so it cannot be used with --dry-run or '--from-list -'",
            "pass a file or directory as PATH");
    }
    if (streamed && (options.dry_run || options.create.chunk_index))
        throw Error(ExitCode::kUsage, options.dry_run ? "--dry-run" : "--chunk-index",
                    "cannot be used with a URL or standard input", "put the content into a file first");
    if (streamed && options.create.web_seeds.empty() &&
        sources::canonical_location(options.location).starts_with("http") && options.location.contains('?'))
        throw Error(ExitCode::kUsage, "the content URL",
                    "has a query, which may hold a token that the manifest would publish",
                    "remove the query, or name the URL that others may use with --web-seed");
    if (options.dry_run) return print_plan(manifest::plan_manifest(options.create), options.json);
    if (from_stdin && options.create.name.empty()) {
        throw Error(ExitCode::kUsage, "PATH -", "standard input has no name", "specify one with --name");
    }
    if (options.create.name.empty()) options.create.name = source->name();
    const std::string name = manifest::choose_name(options.create);
    if (options.output.empty()) options.output = name + ".torrent";
    manifest::check_options(options.create);
    check_output(options);
    if (options.output != "-") options.create.ignore.emplace_back(options.output);

    HashingProgress progress(!options.json);
    const auto report = [&](const manifest::CreateProgress& done) { return progress(done); };
    const manifest::CreatedManifest created =
        streamed ? hash_arriving(options.create, from_stdin ? nullptr : source.get(), progress)
                 : hash_local(options.create, report);
    progress.clear();
    if (!options.json) print_warnings(created.warnings);
    if (options.output == "-") return write_to_stdout(created.bytes);
    write_file_atomically(options.output, created.bytes, options.force ? Overwrite::kYes : Overwrite::kNo,
                          manifest::manifest_file_mode(created.parsed));
    print_created(created, options.output, options.json);
}

}  // namespace

void setup_create(CLI::App& app) {
    const auto options = std::make_shared<CreateOptions>();
    auto& create = options->create;
    CLI::App* command = app.add_subcommand("create", "Create a manifest from a file or directory");
    command->footer(kFooter);
    command
        ->add_option("path", options->location,
                     "File or directory to share; an http(s):// or s3://BUCKET/KEY URL also becomes a web "
                     "seed, and - reads one file from standard input (needs --name)")
        ->required()
        ->type_name("PATH");
    command->add_flag("--each", options->each,
                      "Create one manifest for each entry of PATH; -o names the output directory, and "
                      "entries that have not changed since the last run are skipped");
    command->add_option("-o,--output", options->output, "Output file; - is standard output")
        ->type_name("FILE")
        ->default_str("NAME.torrent");
    add_list(*command, "-a,--announce,--tracker", options->announce, "URL",
             "Tracker URL; each -a adds a tier, and commas separate the trackers within a tier");
    add_list(*command, "-w,--web-seed", create.web_seeds, "URL",
             "HTTP URL that serves the content; repeatable");
    add_list(*command, "--dht-node", create.dht_nodes, "HOST:PORT", "DHT bootstrap node; repeatable");
    add_size(
        *command, "-p,--piece-size", create.piece_size,
        "Piece size, a multiple of 16KiB; v2 and hybrid need a power of two [5MiB; 4MiB for v2 and hybrid]");
    add_choice<manifest::Format>(
        *command, "--format", create.format,
        {{"v1", manifest::Format::kV1}, {"hybrid", manifest::Format::kHybrid}, {"v2", manifest::Format::kV2}},
        "Manifest format (v2 is BEP 52)");
    command->add_flag("--private", create.is_private, "Disable the DHT and peer exchange (BEP 27)");
    command
        ->add_option("-n,--name", create.name, "Name of the downloaded file or directory [the name of PATH]")
        ->type_name("NAME");
    command->add_option("-c,--comment", create.comment, "Comment to store in the manifest")
        ->type_name("TEXT");
    command->add_option("--source", create.source, "Source tag, which changes the info-hash")
        ->type_name("TEXT");
    command
        ->add_option_function<std::string>(
            "--ssl-ca",
            [&create](const std::string& file) {
                constexpr std::size_t kMaxBytes = 1u << 20;
                create.ssl_ca = read_file(file, kMaxBytes);
            },
            "CA certificate (PEM); only peers with a certificate signed by this CA can download the content")
        ->type_name("FILE");
    add_tree_options(*command, options->tree);
    add_list(*command, "--similar", options->similar, "TORRENT",
             "Torrent that has files in common with this one (BEP 38); repeatable");
    add_list(*command, "--collection", create.collections, "NAME",
             "Collection that the torrent belongs to (BEP 38); repeatable");
    command->add_flag("--chunk-index", create.chunk_index,
                      "Add an index of content-defined chunks, so that hosts with an older version download "
                      "little more than the changed data");
    command->add_option("--date", options->date, "Creation date to record: 'now' or a Unix timestamp")
        ->type_name("now|EPOCH");
    add_threads(*command, create.threads);
    add_s3_options(*command, options->s3);
    add_presign_option(*command, options->s3);
    command->add_flag("-f,--force", options->force, "Replace an existing output file");
    command->add_flag("--dry-run", options->dry_run, "List the selected files without hashing or writing");
    command->add_flag("--json", options->json, "Print the result as JSON");
    show_in_help(*command, {"--each", "--output", "--announce", "--web-seed", "--piece-size", "--format",
                            "--include", "--exclude", "--force", "--dry-run", "--json"});
    command->callback([options] { run_create(*options); });
}

}  // namespace shoal::torrentgen
