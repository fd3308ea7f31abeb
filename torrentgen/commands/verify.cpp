#include "manifest/verify.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <array>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <system_error>

#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/live_lines.hpp"
#include "common/posix/stop_signal.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/units.hpp"
#include "manifest/each/verify_each.hpp"
#include "manifest/find_manifests.hpp"
#include "torrentgen/commands/commands.hpp"
#include "torrentgen/commands/options.hpp"
#include "torrentgen/commands/output.hpp"

namespace shoal::torrentgen {
namespace {

using nlohmann::json;

struct VerifyOptions {
    std::string torrent;
    std::string path;
    unsigned threads = 0;
    bool exact = false;
    bool json = false;

    [[nodiscard]] manifest::Match match() const {
        return exact ? manifest::Match::kExact : manifest::Match::kTree;
    }
};

std::string_view state_name(manifest::FileState state) {
    // In the order of FileState.
    constexpr std::array kNames{"missing",   "unreadable", "wrong-size", "differs",
                                "uncertain", "wrong-mode", "extra"};
    return kNames.at(static_cast<std::size_t>(state));
}

json ranges_json(const std::vector<manifest::PieceRange>& ranges) {
    json out = json::array();
    for (const auto& range : ranges) out.push_back({range.first, range.last});
    return out;
}

json to_json(const manifest::VerifyReport& report) {
    json files = json::array();
    for (const auto& file : report.files) {
        json entry = {{"path", file.path},
                      {"state", state_name(file.state)},
                      {"piece_ranges", ranges_json(file.pieces)}};
        if (!file.detail.empty()) entry["detail"] = file.detail;
        files.push_back(std::move(entry));
    }
    return {{"matches", report.matches()},
            {"name", report.manifest.name},
            {"pieces", report.manifest.piece_count},
            {"pieces_good", report.pieces_good},
            {"bad_piece_ranges", ranges_json(report.bad_pieces)},
            {"bad_files", std::move(files)},
            {"extra_files", report.extra}};
}

void print_human(const manifest::VerifyReport& report) {
    for (const auto& file : report.files) {
        if (file.state == manifest::FileState::kExtra) continue;  // listed below
        std::string line = fmt::format("{:<11} {}", state_name(file.state), printable(file.path));
        if (!file.detail.empty()) line += fmt::format(": {}", printable(file.detail));
        if (!file.pieces.empty()) line += fmt::format(" (piece {})", describe_pieces(file.pieces));
        fmt::print("{}\n", line);
    }
    for (const std::string& path : report.extra) fmt::print("{:<11} {}\n", "extra", printable(path));
    const std::uint32_t pieces = report.manifest.piece_count;
    if (report.matches()) {
        fmt::print("{}: all {} pieces match\n", printable(report.manifest.name), pieces);
    } else {
        fmt::print("{}: {} of {} pieces match\n", printable(report.manifest.name), report.pieces_good,
                   pieces);
    }
}

Error mismatch(const manifest::VerifyReport& report, const std::string& path) {
    return {ExitCode::kMismatch, path,
            report.bad_pieces.empty()
                ? fmt::format("differs from the manifest in {}", count_of(report.files.size(), "file"))
                : fmt::format("does not match the manifest in piece {}", describe_pieces(report.bad_pieces))};
}

/// All manifests of a folder. Only what differs gets a line.
void verify_folder(const VerifyOptions& options) {
    const auto paths = manifest::find_manifests(options.torrent);
    const StopSignal stop;
    LiveLines line(!options.json);
    Failures failures;
    each::VerifyEachReports reports;
    reports.result = [&](each::Verified& verified) {
        const bool matches = !verified.error && verified.report.matches();
        if (!verified.error && !matches) {
            verified.error = mismatch(verified.report, verified.path);
            line.clear();
            if (!options.json) print_human(verified.report);
        } else if (!options.json && !verified.report.extra.empty()) {
            line.clear();
            print_human(verified.report);
        }
        if (options.json) {
            json out = to_json(verified.report);
            out["manifest"] = verified.path;
            out["matches"] = matches;
            if (verified.error) out["error"] = verified.error->what();
            fmt::print("{}\n", dump_json(out));
        }
        if (!verified.error) return;
        line.clear();
        failures.add(*verified.error);
    };
    reports.progress = [&](std::uint64_t done, std::uint64_t total) {
        constexpr int kBarWidth = 16;
        const double fraction = static_cast<double>(done) / static_cast<double>(total);
        line.draw(
            fmt::format("{} {} of {}", progress_bar(fraction, kBarWidth), done, count_of(total, "manifest")));
        return !stop.requested();
    };
    each::verify_each(paths, options.path, options.threads, reports, options.match());
    line.clear();
    if (!options.json)
        fmt::print(
            "{}: the content of {} matches\n", printable(options.torrent),
            fmt::format("{} of {}", paths.size() - failures.count(), count_of(paths.size(), "manifest")));
    failures.judge(paths.size(), "failed verification");
}

void run_verify(const VerifyOptions& options) {
    std::error_code ignored;
    if (std::filesystem::is_directory(options.torrent, ignored)) return verify_folder(options);
    const std::string bytes = read_file(options.torrent, manifest::kMaxManifestBytes);
    HashingProgress progress(!options.json);
    const manifest::VerifyReport report = manifest::verify_content(
        bytes, options.torrent == "-" ? "standard input" : options.torrent, options.path, options.threads,
        [&](const manifest::CreateProgress& done) { return progress(done); }, options.match());
    progress.clear();
    print_remark(report.manifest);
    if (options.json) {
        fmt::print("{}\n", dump_json(to_json(report), 2));
    } else {
        print_human(report);
    }
    if (report.matches()) return;
    std::fflush(stdout);
    throw mismatch(report, options.path);
}

}  // namespace

void setup_verify(CLI::App& app) {
    const auto options = std::make_shared<VerifyOptions>();
    CLI::App* command = app.add_subcommand("verify", "Verify content against a manifest");
    command->footer(
        "PATH is the content itself, or the directory that it was downloaded into.\n"
        "The exit code is 0 if the content matches and 6 if it does not.\n\n"
        "Examples:\n"
        "  torrentgen verify model.bin.torrent /srv/model.bin\n"
        "  torrentgen verify --json models.torrent /srv\n"
        "  torrentgen verify manifests/ /srv/clips\n");
    add_torrent(*command, options->torrent, "Manifest file, or a directory of manifests");
    command->add_option("path", options->path, "File or directory to verify")->required()->type_name("PATH");
    add_threads(*command, options->threads);
    command->add_flag("--exact", options->exact,
                      "Also fail if PATH contains files that the manifest does not list");
    command->add_flag("--json", options->json, "Print the result as JSON");
    command->callback([options] { run_verify(*options); });
}

}  // namespace shoal::torrentgen
