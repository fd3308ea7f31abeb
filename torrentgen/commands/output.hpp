#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.hpp"
#include "common/base/work_meter.hpp"
#include "common/posix/live_lines.hpp"
#include "common/posix/stop_signal.hpp"
#include "common/text/printable.hpp"
#include "manifest/create.hpp"
#include "manifest/verify.hpp"

/// What the commands print alike.
namespace shoal::torrentgen {

/// "700.00 MiB (734003200 bytes) in 1 file".
std::string size_text(std::uint64_t bytes, std::size_t files);

/// "name       value\n", the value made printable; nothing for an empty value.
void print_field(std::string_view name, std::string_view value);

std::string_view format_name(manifest::Format format);
manifest::Format format_of(const manifest::Manifest& manifest);

/// "3", "5-9", "3, 5-9, 12", cut after a few with the number of the rest.
std::string describe_pieces(const std::vector<manifest::PieceRange>& ranges);

/// Bytes for another program, to standard output. Throws Error (kFileSystem) where that is full or closed.
void write_to_stdout(std::string_view bytes);

/// On standard error, one line each.
void print_warnings(const std::vector<std::string>& warnings);

/// Lists the empty directories and exact links, one on each line, aligned with the list of files.
void print_tree_entries(const std::vector<manifest::TreeEntry>& entries);

/// What is to be ignored in the manifest, if anything, as such a line.
void print_remark(const manifest::Manifest& manifest);

/// What some of many manifests failed with, where the others go on.
class Failures {
  public:
    /// Prints it on standard error.
    void add(const Error& error);
    [[nodiscard]] std::uint64_t count() const { return count_; }
    /// Throws Error where there was one: with the exit code that all of them share, else kFailed.
    void judge(std::uint64_t of, std::string_view what_failed, std::string_view what_to_do = {}) const;

  private:
    std::uint64_t count_ = 0;
    ExitCode code_ = ExitCode::kDone;
};

/// Draws what hashing reports, and carries Ctrl-C to it.
class HashingProgress {
  public:
    explicit HashingProgress(bool wanted) : line_(wanted) {}
    /// @param items  how many of several manifests are done, for the line
    /// @return false once a stop was asked for
    bool operator()(const manifest::CreateProgress& progress, const std::string& items = {});
    void clear() { line_.clear(); }

  private:
    StopSignal stop_;
    LiveLines line_;
    WorkMeter rate_;
    std::chrono::steady_clock::time_point drawn_{};
};

void print_plan(const manifest::CreatePlan& plan, bool as_json);
void print_created(const manifest::CreatedManifest& created, const std::string& output, bool as_json);

}  // namespace shoal::torrentgen
