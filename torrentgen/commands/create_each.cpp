#include "torrentgen/commands/create_each.hpp"

#include <fmt/format.h>

#include <array>
#include <cstdint>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <string>

#include "common/base/error.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/units.hpp"
#include "torrentgen/commands/output.hpp"

namespace shoal::torrentgen {
namespace {

using each::Outcome;
using nlohmann::json;

constexpr std::array<std::string_view, 5> kOutcomes = {"created", "replaced", "unchanged", "gone", "failed"};

std::string_view name_of(Outcome outcome) {
    return kOutcomes.at(static_cast<std::size_t>(outcome));
}

json to_json(const each::BlobResult& result) {
    json out = {{"name", result.name}, {"outcome", name_of(result.outcome)}, {"size", result.size}};
    if (result.error) {
        out["error"] = result.error->what();
        out["exit_code"] = static_cast<int>(result.error->code());
        return out;
    }
    out["output"] = result.manifest;
    if (!result.info_hash_v1.empty()) out["info_hash_v1"] = result.info_hash_v1;
    if (!result.info_hash_v2.empty()) out["info_hash_v2"] = result.info_hash_v2;
    if (!result.warnings.empty()) out["warnings"] = result.warnings;
    return out;
}

/// What came of them all, and the line that shows it growing.
class Report {
  public:
    explicit Report(bool as_json) : json_(as_json), line_(!as_json) {}

    void add(const each::BlobResult& result) {
        ++counts_.at(static_cast<std::size_t>(result.outcome));
        if (json_) {
            fmt::print("{}\n", dump_json(to_json(result)));
        }
        if (!result.error) return;
        line_.clear();
        failures_.add(*result.error);
    }

    void warn(const std::string& warning) {
        line_.clear();
        print_warnings({warning});
    }

    bool draw(const each::EachProgress& progress) {
        return line_(progress.bytes, fmt::format("{} of {}", progress.blobs_done,
                                                 count_of(progress.blobs_total, "manifest")));
    }

    void finish(const std::string& folder) {
        line_.clear();
        if (json_) return;
        std::string text;
        for (const Outcome outcome :
             {Outcome::kCreated, Outcome::kReplaced, Outcome::kUnchanged, Outcome::kFailed}) {
            if (count(outcome) == 0 && outcome != Outcome::kCreated) continue;
            text += fmt::format("{}{} {}", text.empty() ? "" : ", ", count(outcome), name_of(outcome));
        }
        fmt::print("{}: {}\n", printable(folder), text);
        if (count(Outcome::kGone) > 0) {
            print_warnings({fmt::format("{}: the content of {} no longer exists; --json lists them", folder,
                                        count_of(count(Outcome::kGone), "manifest"))});
        }
    }

    /// Throws Error where a blob failed.
    void judge() const {
        std::uint64_t all = 0;
        for (const std::uint64_t number : counts_) all += number;
        failures_.judge(all, "could not be created",
                        "fix the errors above and run the command again; the other manifests are kept");
    }

  private:
    [[nodiscard]] std::uint64_t count(Outcome outcome) const {
        return counts_.at(static_cast<std::size_t>(outcome));
    }

    bool json_;
    HashingProgress line_;
    std::array<std::uint64_t, kOutcomes.size()> counts_{};
    Failures failures_;
};

}  // namespace

void run_create_each(const each::EachOptions& options, bool json) {
    Report report(json);
    create_each(options, {[&](const each::BlobResult& result) { report.add(result); },
                          [&](const each::EachProgress& progress) { return report.draw(progress); },
                          [&](const std::string& warning) { report.warn(warning); }});
    report.finish(options.manifests.string());
    report.judge();
}

}  // namespace shoal::torrentgen
