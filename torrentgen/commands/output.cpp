#include "torrentgen/commands/output.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <string_view>
#include <vector>

#include "common/posix/standard_error.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/units.hpp"
#include "manifest/manifest.hpp"

namespace shoal::torrentgen {
namespace {

using nlohmann::json;

std::size_t content_files(const std::vector<manifest::FileEntry>& files) {
    return static_cast<std::size_t>(
        std::count_if(files.begin(), files.end(), [](const auto& file) { return !file.pad; }));
}

json plan_json(const manifest::CreatePlan& plan) {
    json files = json::array();
    for (const auto& file : plan.files) {
        if (!file.pad) files.push_back({{"path", file.path}, {"size", file.size}});
    }
    return {{"name", plan.name},          {"format", format_name(plan.format)},
            {"size", plan.total_size},    {"piece_size", plan.piece_size},
            {"pieces", plan.piece_count}, {"files", files},
            {"warnings", plan.warnings}};
}

std::string pieces_text(std::uint64_t count, std::uint32_t size, manifest::Format format) {
    const bool other_default = format != manifest::Format::kV1 && size == manifest::kDefaultV2PieceSize;
    return fmt::format("{} of {}{}", count, format_exact_size(size),
                       other_default ? " (v2 and hybrid need a power of two)" : "");
}

}  // namespace

std::string size_text(std::uint64_t bytes, std::size_t files) {
    return bytes < 1024
               ? fmt::format("{} in {}", format_size(bytes), count_of(files, "file"))
               : fmt::format("{} ({} bytes) in {}", format_size(bytes), bytes, count_of(files, "file"));
}

void print_field(std::string_view name, std::string_view value) {
    if (!value.empty()) fmt::print("{:<13}{}\n", name, printable(value));
}

std::string_view format_name(manifest::Format format) {
    if (format == manifest::Format::kHybrid) return "hybrid";
    return format == manifest::Format::kV1 ? "v1" : "v2";
}

manifest::Format format_of(const manifest::Manifest& manifest) {
    if (manifest.info_hash_v2.empty()) return manifest::Format::kV1;
    return manifest.info_hash_v1.empty() ? manifest::Format::kV2 : manifest::Format::kHybrid;
}

std::string describe_pieces(const std::vector<manifest::PieceRange>& ranges) {
    constexpr std::size_t kShown = 8;
    std::string text;
    for (std::size_t i = 0; i < std::min(kShown, ranges.size()); ++i) {
        if (i > 0) text += ", ";
        const auto& range = ranges[i];
        text += range.first == range.last ? fmt::format("{}", range.first)
                                          : fmt::format("{}-{}", range.first, range.last);
    }
    if (ranges.size() > kShown) text += fmt::format(" and {} more ranges", ranges.size() - kShown);
    return text;
}

void write_to_stdout(std::string_view bytes) {
    if (std::fwrite(bytes.data(), 1, bytes.size(), stdout) != bytes.size() || std::fflush(stdout) != 0)
        throw file_error("standard output", errno);
}

void print_warnings(const std::vector<std::string>& warnings) {
    for (const std::string& warning : warnings) {
        write_to_stderr(fmt::format("torrentgen: warning: {}\n", printable(warning)));
    }
}

void print_tree_entries(const std::vector<manifest::TreeEntry>& entries) {
    for (const manifest::TreeEntry& entry : entries)
        fmt::print("{:15}{}{}\n", "", printable(entry.path),
                   entry.link.empty() ? "/" : " -> " + printable(entry.link));
}

void print_remark(const manifest::Manifest& manifest) {
    if (const std::string remark = manifest::remark_on(manifest); !remark.empty()) print_warnings({remark});
}

void Failures::add(const Error& error) {
    std::fflush(stdout);  // in a file with both, the error stands behind what was printed before it
    write_to_stderr(fmt::format("torrentgen: {}\n", error.what()));
    code_ = count_ == 0 || code_ == error.code() ? error.code() : ExitCode::kFailed;
    ++count_;
}

void Failures::judge(std::uint64_t of, std::string_view what_failed, std::string_view what_to_do) const {
    if (count_ == 0) return;
    std::fflush(stdout);
    throw Error(code_, fmt::format("{} of {}", count_, count_of(of, "manifest")), what_failed, what_to_do);
}

bool HashingProgress::operator()(const manifest::CreateProgress& progress, const std::string& items) {
    if (stop_.requested()) return false;
    if (!line_.enabled()) return true;
    constexpr int kBarWidth = 16;
    constexpr auto kDrawEvery = std::chrono::milliseconds(100);
    const auto now = std::chrono::steady_clock::now();
    if (now - drawn_ < kDrawEvery) return true;
    drawn_ = now;
    rate_.update(progress.bytes_done, progress.bytes_total, now);
    if (progress.bytes_total == 0 && items.empty()) {
        line_.draw(fmt::format("{} read  {}", format_size(progress.bytes_done), format_rate(rate_.rate())));
        return true;
    }
    const double fraction = progress.bytes_total == 0 ? 1.0
                                                      : static_cast<double>(progress.bytes_done) /
                                                            static_cast<double>(progress.bytes_total);
    std::string text =
        fmt::format("{} {:3.0f}%  {}{} of {}  {}", progress_bar(fraction, kBarWidth), fraction * 100,
                    items.empty() ? "" : items + "  ", format_size(progress.bytes_done),
                    format_size(progress.bytes_total), format_rate(rate_.rate()));
    if (const auto left = rate_.time_left()) {
        text += fmt::format("  {} left", format_duration(*left));
    }
    line_.draw(text);
    return true;
}

void print_plan(const manifest::CreatePlan& plan, bool as_json) {
    if (as_json) {
        fmt::print("{}\n", dump_json(plan_json(plan), 2));
        return;
    }
    print_warnings(plan.warnings);
    for (const auto& file : plan.files) {
        if (!file.pad) fmt::print("{:>12}  {}\n", format_size(file.size), printable(file.path));
    }
    print_tree_entries(plan.tree_entries);
    print_field("name", plan.name);
    print_field("size", size_text(plan.total_size, content_files(plan.files)));
    print_field("pieces", pieces_text(plan.piece_count, plan.piece_size, plan.format));
    print_field("format", format_name(plan.format));
    fmt::print("nothing was hashed or written (--dry-run)\n");
}

void print_created(const manifest::CreatedManifest& created, const std::string& output, bool as_json) {
    const manifest::Manifest manifest = manifest::parse_manifest(created.bytes, output);
    const std::size_t files = content_files(manifest.files);
    if (as_json) {
        json out = {{"name", manifest.name},
                    {"format", format_name(format_of(manifest))},
                    {"size", manifest.total_size},
                    {"piece_size", manifest.piece_size},
                    {"pieces", manifest.piece_count},
                    {"files", files},
                    {"magnet", manifest::magnet_link(manifest)},
                    {"output", output},
                    {"warnings", created.warnings}};
        if (!manifest.info_hash_v1.empty()) out["info_hash_v1"] = manifest.info_hash_v1;
        if (!manifest.info_hash_v2.empty()) out["info_hash_v2"] = manifest.info_hash_v2;
        fmt::print("{}\n", dump_json(out, 2));
        return;
    }
    print_field("name", manifest.name);
    print_field("size", size_text(manifest.total_size, files));
    print_field("pieces", pieces_text(manifest.piece_count, manifest.piece_size, format_of(manifest)));
    print_field("format", format_name(format_of(manifest)));
    print_field("info-hash", manifest.info_hash_v1);
    print_field(manifest.info_hash_v1.empty() ? "info-hash" : "v2", manifest.info_hash_v2);
    print_field("output", output);
}

}  // namespace shoal::torrentgen
