#include "client/daemon/torrents/torrent_merger.hpp"

#include <fmt/format.h>

#include "client/metainfo/magnet.hpp"

namespace shoal::daemon {
namespace {

constexpr const char* kChannelReason = "the torrent belongs to a channel";
constexpr const char* kPrivateReason =
    "the torrent is private; to change its trackers, remove it and add it again";
constexpr const char* kForeignReason = "the tracker is not in the fleet file";

void ignore_urls(const std::vector<std::string>& urls, const char* why, Merged& merged) {
    for (const std::string& url : urls) merged.ignored.push_back({url, why});
}

/// A link may name two info-hashes, and one of them is enough to find the torrent.
void require_same_hashes(const TorrentRecord& record, const std::string& bytes) {
    const manifest::Manifest parsed = manifest::parse_manifest(bytes, record.name);
    const client::Magnet link = client::parse_magnet(record.magnet);
    if ((!link.info_hash_v1.empty() && link.info_hash_v1 != parsed.info_hash_v1) ||
        (!link.info_hash_v2.empty() && link.info_hash_v2 != parsed.info_hash_v2))
        throw Error(ExitCode::kBadTorrent, parsed.name,
                    fmt::format("matches only one info-hash of torrent {}", record.number),
                    "remove that torrent first");
}

}  // namespace

Merged TorrentMerger::merge(Torrent& torrent, const AddRequest& request) {
    TorrentRecord& record = torrent.record;
    const std::string stored = parts_.store.manifest(record.number).value_or("");
    if (!stored.empty() && stored == request.manifest) return {};
    const TorrentSources known = TorrentSources::read(stored, record.magnet);
    const TorrentSources offered = TorrentSources::read(request.manifest, request.magnet);
    // The trackers that the user has edited replace those of the manifest.
    const TorrentSources edited{.trackers = record.trackers, .web_seeds = {}};
    TorrentSources added = offered.without(known.followed_by(edited));

    Merged merged;
    merged.metadata = stored.empty() && !request.manifest.empty();
    if (merged.metadata && !record.magnet.empty()) require_same_hashes(record, request.manifest);
    if (record.role != TorrentRole::kDownload && !merged.metadata) {
        // A release's manifest is signed, and hosts pass it on to each other.
        ignore_urls(added.tracker_urls(), kChannelReason, merged);
        ignore_urls(added.web_seeds, kChannelReason, merged);
        added = {};
    } else if (known.is_private && !(known.trackers.empty() && edited.trackers.empty())) {
        // BEP 27: the peers of two private trackers must not meet.
        ignore_urls(added.tracker_urls(), kPrivateReason, merged);
        added.trackers.clear();
    }
    ignore_foreign_trackers(added, merged);
    merged.trackers = added.tracker_urls();
    merged.web_seeds = added.web_seeds;
    for (const Merged::Ignored& ignored : merged.ignored)
        log::warning("not merged into a known torrent", {torrent.log_id(), {"why", ignored.why}});
    if (!merged.any()) return merged;

    if (!record.trackers.empty()) record.trackers = added.followed_by(edited).trackers;
    if (merged.metadata) {
        TorrentSources of_link = known.without(offered);
        if (offered.is_private && !offered.trackers.empty()) {
            of_link.trackers.clear();
            record.trackers.clear();
        }
        add_metadata(torrent, of_link.empty()
                                  ? request.manifest
                                  : offered.followed_by(of_link).replace_in_manifest(request.manifest));
    } else if (stored.empty()) {
        extend_magnet(torrent, added);
    } else {
        extend_manifest(torrent, stored, added, known);
    }
    torrent.edited_at = parts_.clock();
    log::info("merged into a known torrent", {torrent.log_id(),
                                              torrent.log_name(),
                                              {"trackers", std::to_string(merged.trackers.size())},
                                              {"web_seeds", std::to_string(merged.web_seeds.size())},
                                              {"metadata", merged.metadata ? "yes" : "no"}});
    return merged;
}

void TorrentMerger::ignore_foreign_trackers(TorrentSources& added, Merged& merged) const {
    const auto& is_foreign = parts_.settings.options().is_foreign_tracker;
    TorrentSources foreign;
    for (const std::string& url : added.tracker_urls())
        if (is_foreign && is_foreign(url)) foreign.trackers.push_back({url});
    ignore_urls(foreign.tracker_urls(), kForeignReason, merged);
    added = added.without(foreign);
}

void TorrentMerger::add_metadata(Torrent& torrent, const std::string& manifest) {
    torrent.clear_error();
    parts_.outcomes.guarded(torrent, [&] {
        if (!torrent.record.magnet.empty())
            return starter_.take_metadata(torrent, manifest::parse_manifest(manifest, torrent.record.name),
                                          manifest);
        // The state has lost the manifest of a torrent whose destination is chosen already.
        parts_.store.save_manifest(torrent.number(), manifest);
        starter_.join(torrent, manifest);
    });
}

void TorrentMerger::extend_magnet(Torrent& torrent, const TorrentSources& added) {
    if (torrent.record.magnet.empty())
        throw Error(ExitCode::kFailed, torrent.record.name,
                    "its .torrent is missing from the state directory",
                    "add that file, or remove the torrent first");
    torrent.record.magnet = added.add_to_magnet(torrent.record.magnet);
    parts_.saver.write(torrent);
    if (!torrent.transfer.is_joined() || torrent.trouble == TroubleKind::kLocal) return;
    // It has no content yet, so joining again loses nothing.
    parts_.outcomes.guarded(torrent, [&] {
        starter_.leave(torrent);
        starter_.join(torrent);
    });
}

void TorrentMerger::extend_manifest(Torrent& torrent, const std::string& manifest,
                                    const TorrentSources& added, const TorrentSources& known) {
    const TorrentSources all = added.followed_by(known);
    parts_.store.save_manifest(torrent.number(), all.replace_in_manifest(manifest));
    parts_.saver.write(torrent);
    torrent.has_web_seeds = !all.web_seeds.empty();
    if (torrent.is<Queued>()) torrent.begin(Queued{});  // it may hold a copy of the old manifest
    if (!torrent.transfer.is_joined()) return;
    const client::TorrentId id = torrent.transfer.id();
    // This also reloads a dormant torrent, and announces at once.
    if (!added.trackers.empty())
        parts_.swarm.set_trackers(id,
                                  torrent.record.trackers.empty() ? all.trackers : torrent.record.trackers);
    if (added.web_seeds.empty()) return;
    // WebSeeds expects the swarm to have those of a single file from its manifest.
    if (torrent.single_file && !torrent.complete())
        for (const std::string& url : added.web_seeds) parts_.swarm.add_web_seed(id, url);
    torrent.transfer.stop_web_seeds();
    if (!torrent.activity.paused) parts_.suppliers.start_web_seeds(torrent);
}

}  // namespace shoal::daemon
