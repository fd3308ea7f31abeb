#include "manifest/each/verify_each.hpp"

#include <algorithm>
#include <cstddef>
#include <system_error>

#include "common/posix/file_io.hpp"
#include "hashing/piece_hasher.hpp"
#include "manifest/each/collect_results.hpp"

namespace shoal::each {

namespace fs = std::filesystem;

void verify_each(const std::vector<fs::path>& manifests, const fs::path& content, unsigned threads,
                 const VerifyEachReports& reports, manifest::Match match) {
    // Few manifests are of much content each: then all threads hash one after the other.
    const unsigned cores = threads == 0 ? hashing::default_threads() : threads;
    const bool few = manifests.size() < 4 * std::size_t{cores};
    const unsigned side_by_side = few ? 1 : cores;
    const auto verify = [&](std::size_t task, std::size_t, const std::stop_token& stop) {
        std::vector<Verified> out(1);
        Verified& verified = out.front();
        verified.path = manifests[task].string();
        try {
            const std::string bytes = read_file(manifests[task], manifest::kMaxManifestBytes);
            verified.report = manifest::verify_content(
                bytes, verified.path, content, few ? cores : 1,
                [&](const manifest::CreateProgress&) { return !stop.stop_requested(); }, match);
        } catch (const Error& error) {
            verified.error = error;
            if (error.code() == ExitCode::kInterrupted) out.clear();
        }
        return out;
    };
    std::uint64_t done = 0;
    bool stopped = false;
    collect_results<Verified>(manifests.size(), side_by_side, verify, [&](std::vector<Verified>& results) {
        for (Verified& result : results) reports.result(result);
        done += results.size();
        stopped = stopped || !reports.progress(done, manifests.size());
        return !stopped;
    });
    if (stopped) throw Error(ExitCode::kInterrupted, "verifying", "interrupted");
}

}  // namespace shoal::each
