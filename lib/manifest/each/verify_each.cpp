#include "manifest/each/verify_each.hpp"

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <system_error>

#include "common/posix/file_io.hpp"
#include "hashing/piece_hasher.hpp"
#include "manifest/each/side_by_side.hpp"

namespace shoal::each {

namespace fs = std::filesystem;

void verify_each(const std::vector<fs::path>& manifests, const fs::path& content, unsigned threads,
                 const VerifyEachReports& reports, manifest::Match match) {
    // Few manifests are of much content each: then all threads hash one after the other.
    const unsigned cores = threads == 0 ? hashing::default_threads() : threads;
    const bool few = manifests.size() < 4 * std::size_t{cores};
    const unsigned side_by_side = few ? 1 : cores;
    std::atomic<bool> stopped{false};
    const auto verify = [&](unsigned, std::size_t task, std::vector<Verified>& out) {
        Verified verified;
        verified.path = manifests[task].string();
        try {
            const std::string bytes = read_file(manifests[task], manifest::kMaxManifestBytes);
            verified.report = manifest::verify_content(
                bytes, verified.path, content, few ? cores : 1,
                [&](const manifest::CreateProgress&) { return !stopped; }, match);
        } catch (const Error& error) {
            if (error.code() == ExitCode::kInterrupted) return;
            verified.error = error;
        }
        out.push_back(std::move(verified));
    };
    SideBySide<Verified> workers(manifests.size(), side_by_side, verify);
    std::uint64_t done = 0;
    while (auto results = workers.take()) {
        for (Verified& result : *results) reports.result(result);
        done += results->size();
        if (stopped || reports.progress(done, manifests.size())) continue;
        stopped = true;
        workers.stop();
    }
    if (stopped) throw Error(ExitCode::kInterrupted, "verifying", "interrupted");
}

}  // namespace shoal::each
