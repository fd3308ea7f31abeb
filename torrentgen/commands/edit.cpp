#include "manifest/edit.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error.hpp"
#include "common/cli/help.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/dump_json.hpp"
#include "manifest/manifest.hpp"
#include "manifest/private_paths.hpp"
#include "torrentgen/commands/commands.hpp"
#include "torrentgen/commands/options.hpp"
#include "torrentgen/commands/output.hpp"

namespace shoal::torrentgen {
namespace {

using nlohmann::json;

struct EditOptions {
    std::string torrent;
    std::string output;
    std::vector<std::string> announce;
    std::vector<std::string> add_announce;
    std::vector<std::string> remove_announce;
    bool no_announce = false;
    std::vector<std::string> web_seeds;
    bool no_web_seeds = false;
    std::vector<std::string> dht_nodes;
    bool no_dht_nodes = false;
    std::string comment;
    bool no_comment = false;
    std::string date;
    bool no_date = false;
    bool make_private = false;
    bool make_public = false;
    std::string source;
    std::string name;
    bool new_info_hash = false;
    bool force = false;
    bool dry_run = false;
    bool json = false;
};

/// What `edit` can change, as name and value, one line each.
using Lines = std::vector<std::pair<std::string, std::string>>;

Lines describe(const manifest::Manifest& manifest) {
    Lines lines;
    lines.emplace_back("name", manifest.name);
    if (!manifest.info_hash_v1.empty()) lines.emplace_back("info-hash", manifest.info_hash_v1);
    if (!manifest.info_hash_v2.empty()) lines.emplace_back("info-hash v2", manifest.info_hash_v2);
    if (manifest.is_private) lines.emplace_back("private", "yes");
    for (std::size_t tier = 0; tier < manifest.trackers.size(); ++tier) {
        for (const auto& url : manifest.trackers[tier]) {
            lines.emplace_back(fmt::format("tracker {}", tier + 1), url);
        }
    }
    for (const auto& url : manifest.web_seeds) lines.emplace_back("web seed", url);
    for (const auto& node : manifest.dht_nodes) lines.emplace_back("DHT node", node);
    if (!manifest.source.empty()) lines.emplace_back("source", manifest.source);
    if (!manifest.comment.empty()) lines.emplace_back("comment", manifest.comment);
    if (manifest.created_at) lines.emplace_back("created", fmt::format("{}", *manifest.created_at));
    return lines;
}

manifest::EditOptions to_edit(const EditOptions& options) {
    manifest::EditOptions edit;
    if (options.no_announce || !options.announce.empty()) edit.trackers = to_tiers(options.announce);
    edit.add_trackers = to_tiers(options.add_announce);
    edit.remove_trackers = options.remove_announce;
    if (options.no_web_seeds || !options.web_seeds.empty()) edit.web_seeds = options.web_seeds;
    if (options.no_dht_nodes || !options.dht_nodes.empty()) edit.dht_nodes = options.dht_nodes;
    if (options.no_comment || !options.comment.empty()) edit.comment = options.comment;
    if (options.no_date || !options.date.empty()) edit.created_at = parse_date(options.date);
    if (options.make_private) edit.is_private = true;
    if (options.make_public) edit.is_private = false;
    if (!options.source.empty()) edit.source = options.source;
    if (!options.name.empty()) edit.name = options.name;
    if (edit.changes_info_hash() && !options.new_info_hash) {
        throw Error(ExitCode::kUsage, "--private, --public, --source and --name",
                    "these options change the info-hash, which splits the swarm",
                    "add --new-info-hash to confirm");
    }
    return edit;
}

json to_json(const Lines& lines) {
    json out = json::array();
    for (const auto& [name, value] : lines) out.push_back({{"field", name}, {"value", value}});
    return out;
}

void print_difference(const Lines& before, const Lines& after) {
    const auto missing = [](const Lines& lines, const auto& line) {
        return !std::ranges::contains(lines, line);
    };
    for (const auto& line : before) {
        fmt::print("{} {:<13}{}\n", missing(after, line) ? '-' : ' ', line.first, printable(line.second));
    }
    for (const auto& line : after) {
        if (missing(before, line)) fmt::print("+ {:<13}{}\n", line.first, printable(line.second));
    }
}

void run_edit(const EditOptions& options) {
    const manifest::EditOptions edit = to_edit(options);
    std::string bytes;
    const manifest::Manifest before = manifest::load_manifest(options.torrent, &bytes);
    print_remark(before);
    const std::string edited = manifest::edit_manifest(bytes, options.torrent, edit);
    const manifest::Manifest after = manifest::parse_manifest(edited, options.torrent);
    const std::string output = options.output.empty() ? options.torrent : options.output;
    if (output == "-") return write_to_stdout(edited);
    if (!options.dry_run) {
        const bool in_place = output == options.torrent;
        if (!in_place && !options.force && std::filesystem::exists(output)) throw replaceable_error(output);
        write_file_atomically(output, edited, in_place || options.force ? Overwrite::kYes : Overwrite::kNo,
                              manifest::manifest_file_mode(after));
    }
    if (options.json) {
        const json out = {{"before", to_json(describe(before))},
                          {"after", to_json(describe(after))},
                          {"output", output},
                          {"written", !options.dry_run}};
        fmt::print("{}\n", dump_json(out, 2));
        return;
    }
    print_difference(describe(before), describe(after));
    fmt::print("{}\n",
               options.dry_run ? "nothing was written (--dry-run)" : "written to " + printable(output));
}

}  // namespace

void setup_edit(CLI::App& app) {
    const auto options = std::make_shared<EditOptions>();
    CLI::App* command =
        app.add_subcommand("edit", "Change a manifest's trackers, web seeds, DHT nodes or comment");
    command->footer(
        "Prints the removed (-) and added (+) values. The info-hash, and therefore the\n"
        "swarm, stays the same unless you pass --new-info-hash.\n\n"
        "Examples:\n"
        "  torrentgen edit model.bin.torrent --announce http://new:6969/announce\n"
        "  torrentgen edit a.torrent --add-announce udp://spare:6969 -o b.torrent\n");
    add_torrent(*command, options->torrent, "Manifest to edit");
    command->add_option("-o,--output", options->output, "Output file; - is standard output")
        ->type_name("FILE")
        ->default_str("TORRENT");
    add_list(*command, "-a,--announce,--tracker", options->announce, "URL",
             "Replace all trackers; each -a adds a tier, and commas separate the trackers within a tier");
    add_list(*command, "--add-announce", options->add_announce, "URL", "Add a tier of trackers; repeatable");
    add_list(*command, "--remove-announce", options->remove_announce, "URL", "Remove a tracker; repeatable");
    command->add_flag("--no-announce", options->no_announce, "Remove all trackers");
    add_list(*command, "-w,--web-seed", options->web_seeds, "URL", "Replace all web seeds; repeatable");
    command->add_flag("--no-web-seed", options->no_web_seeds, "Remove all web seeds");
    add_list(*command, "--dht-node", options->dht_nodes, "HOST:PORT", "Replace all DHT nodes; repeatable");
    command->add_flag("--no-dht-node", options->no_dht_nodes, "Remove all DHT nodes");
    command->add_option("-c,--comment", options->comment, "Set the comment")->type_name("TEXT");
    command->add_flag("--no-comment", options->no_comment, "Remove the comment");
    command->add_option("--date", options->date, "Set the creation date: 'now' or a Unix timestamp")
        ->type_name("now|EPOCH");
    command->add_flag("--no-date", options->no_date, "Remove the creation date");
    auto* make_private = command->add_flag("--private", options->make_private,
                                           "Make the torrent private (changes the info-hash)");
    command->add_flag("--public", options->make_public, "Make the torrent public (changes the info-hash)")
        ->excludes(make_private);
    command->add_option("--source", options->source, "Set the source tag (changes the info-hash)")
        ->type_name("TEXT");
    command->add_option("-n,--name", options->name, "Set the name (changes the info-hash)")
        ->type_name("NAME");
    command->add_flag("--new-info-hash", options->new_info_hash,
                      "Allow edits that change the info-hash and so create a separate swarm");
    command->add_flag("-f,--force", options->force, "Replace an existing output file");
    command->add_flag("--dry-run", options->dry_run, "Show the changes without writing them");
    command->add_flag("--json", options->json, "Print the result as JSON");
    show_in_help(*command, {"--output", "--announce", "--add-announce", "--remove-announce", "--web-seed",
                            "--comment", "--new-info-hash", "--force", "--dry-run", "--json"});
    command->callback([options] {
        if (options->torrent == "-" && options->output.empty()) options->output = "-";
        run_edit(*options);
    });
}

}  // namespace shoal::torrentgen
