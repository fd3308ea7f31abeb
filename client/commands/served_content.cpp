#include "client/commands/served_content.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <utility>

#include "client/content/existing_content.hpp"
#include "common/base/error.hpp"

namespace shoal::client {

TorrentSpec complete_content(const CommonOptions& common, const SeedingOptions& options,
                             std::uint32_t pieces) {
    const std::filesystem::path content = std::filesystem::canonical(options.content);
    TorrentSpec spec;
    spec.label = content.filename().string();
    spec.manifest = options.manifest;
    spec.folder = content.parent_path();
    spec.name = content.filename().string();
    spec.have.assign(pieces, true);
    spec.read_only = true;
    spec.peers = resolve_peers(common.peers);
    return spec;
}

ServedContent::ServedContent(Report& report, const ContentFacts& facts, const SeedingOptions& options,
                             const StopSignal& stop)
    : ServedContent(report, facts, options, stop, manifest::parse_manifest(options.manifest, facts.name)) {}

ServedContent::ServedContent(Report& report, const ContentFacts& facts, const SeedingOptions& options,
                             const StopSignal& stop, const manifest::Manifest& manifest)
    : report_(report),
      facts_(facts),
      manifest_bytes_(options.manifest),
      path_(std::filesystem::canonical(options.content)),
      stop_(stop),
      watch_(options.watch ? *options.watch : ContentWatch(manifest, path_)) {}

void ServedContent::look(Swarm& swarm, TorrentId torrent) {
    constexpr std::size_t kLooksAtOnce = 1000;
    if (const std::string seen = watch_.changed(kLooksAtOnce); !seen.empty()) verify(swarm, torrent, seen);
}

void ServedContent::failed(Swarm& swarm, const TorrentFailed& failure) {
    const std::string name = failure.path.empty() ? facts_.name : failure.path;
    if (failure.content_changed) return verify(swarm, failure.torrent, name + " " + failure.why);
    // A seed whose content went away is no seed.
    if (failure.error_number != 0) throw file_error(failure.path, failure.error_number);
    throw Error(ExitCode::kFailed, name, failure.why);
}

void ServedContent::verify(Swarm& swarm, TorrentId torrent, const std::string& seen) {
    swarm.pause(torrent);
    const manifest::Manifest manifest = manifest::parse_manifest(manifest_bytes_, facts_.name);
    ContentWatch now(manifest, path_);  // from before it is read
    const std::string differs =
        difference(manifest_bytes_, manifest, path_, manifest::Match::kBytes,
                   [this](const manifest::CreateProgress& progress) {
                       report_.checking(facts_, progress.bytes_done, progress.bytes_total);
                       return !stop_.requested();
                   });
    if (!differs.empty())
        throw Error(ExitCode::kMismatch, path_.string(),
                    fmt::format("was changed while it was served: {}, {}", seen, differs),
                    "make a torrent of what it is now, or put the old content back");
    report_.warning(facts_, seen + ": it was read again, and is the same");
    watch_ = std::move(now);
    swarm.retry(torrent);
}

}  // namespace shoal::client
