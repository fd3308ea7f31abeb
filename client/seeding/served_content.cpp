#include "client/seeding/served_content.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/source/resolve.hpp"
#include "client/source/torrent_source.hpp"
#include "manifest/find_content.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

ContentFacts facts_of(const manifest::Manifest& manifest) {
    return {manifest.name, manifest.info_hash(), manifest.total_size, manifest.piece_count,
            manifest.files.size()};
}

fs::path canonical_content(const fs::path& path) {
    if (!is_there(path)) throw file_error(path.string(), ENOENT);
    return fs::canonical(path);
}

Seed verify_seed(const std::string& torrent, const fs::path& path, Job& job) {
    const TorrentSource source = load_source(torrent, [&job] { return job.stop.requested(); });
    if (!source.magnet.empty()) {
        throw Error(ExitCode::kUsage, torrent, "a magnet link has no piece hashes",
                    "pass the .torrent file, or download the content with 'shoal get'");
    }
    const manifest::Manifest manifest = manifest::parse_manifest(source.manifest, source.label);
    job.facts = facts_of(manifest);
    job.report.metadata(job.facts);
    if (const std::string remark = manifest::remark_on(manifest); !remark.empty())
        job.report.warning(job.facts, remark);
    const fs::path content = manifest::find_content(manifest, path);
    if (!is_there(content)) throw file_error(content.string(), ENOENT);
    manifest::PieceLayers layers;
    const std::string differs =
        difference(source.manifest, manifest, content, manifest::Match::kBytes, job.on_hashed(), &layers);
    if (!differs.empty()) {
        throw Error(ExitCode::kMismatch, content.string(), "does not match the torrent: " + differs,
                    "'torrentgen verify' lists every difference");
    }
    if (layers.empty()) return {source.manifest, content};
    // Peers ask for the layers that the manifest lacks, and a seed that has none could not answer.
    return {manifest::add_piece_layers(source.manifest, layers, source.label), content};
}

ServedContent::ServedContent(const Job& job, Seed seed, const manifest::Manifest& manifest)
    : job_{job.report, job.stop, facts_of(manifest)},
      manifest_bytes_(std::move(seed.manifest)),
      path_(fs::canonical(seed.content)),
      watch_(seed.watch ? std::move(*seed.watch) : ContentWatch(manifest, path_)) {}

TorrentId ServedContent::add_to(Swarm& swarm, const std::vector<std::string>& peers) const {
    TorrentSpec spec;
    spec.label = spec.name = path_.filename().string();
    spec.manifest = manifest_bytes_;
    spec.folder = path_.parent_path();
    spec.have.assign(facts().pieces, true);
    spec.read_only = true;
    spec.peers = resolve_peers(peers);
    return swarm.add(spec);
}

void ServedContent::look(Swarm& swarm, TorrentId torrent) {
    verify(swarm, torrent, poll_change());
}

void ServedContent::failed(Swarm& swarm, const TorrentFailed& failure) {
    verify(swarm, failure.torrent, change_behind(failure));
}

std::string ServedContent::poll_change() {
    constexpr std::size_t kLooksAtOnce = 1000;
    return watch_.changed(kLooksAtOnce, false);
}

std::string ServedContent::change_behind(const TorrentFailed& failure) {
    const std::string name = failure.path.empty() ? facts().name : failure.path;
    // One change fails many reads, and some of them are reported only after the recheck.
    if (failure.content_changed)
        return rechecked_ ? watch_.changed(watch_.files(), false) : name + " " + failure.why;
    // A seed whose content went away is no seed.
    if (failure.error_number != 0) throw file_error(failure.path, failure.error_number);
    throw Error(ExitCode::kFailed, name, failure.why);
}

ServedContent::Recheck ServedContent::recheck(const manifest::CreateProgressFunction& progress) const {
    const manifest::Manifest manifest = manifest::parse_manifest(manifest_bytes_, facts().name);
    ContentWatch before(manifest, path_);
    return {std::move(before),
            difference(manifest_bytes_, manifest, path_, manifest::Match::kBytes, progress)};
}

void ServedContent::resume(Swarm& swarm, TorrentId torrent, Recheck passed) {
    watch_ = std::move(passed.watch);
    rechecked_ = true;
    swarm.retry(torrent);
}

void ServedContent::verify(Swarm& swarm, TorrentId torrent, const std::string& seen) {
    if (seen.empty()) return;
    swarm.pause(torrent);
    Recheck result = recheck(job_.on_hashed());
    if (!result.difference.empty())
        throw Error(ExitCode::kMismatch, path_.string(),
                    fmt::format("changed while it was being seeded: {}, {}", seen, result.difference),
                    "create a new torrent, or restore the original content");
    job_.report.warning(facts(), seen + ": it was rechecked and still matches the torrent");
    resume(swarm, torrent, std::move(result));
}

}  // namespace shoal::client
