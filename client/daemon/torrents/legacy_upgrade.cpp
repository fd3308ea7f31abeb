#include "client/daemon/torrents/legacy_upgrade.hpp"

#include <utility>

#include "client/content/existing_content.hpp"
#include "client/receive/staging/legacy_staging.hpp"
#include "common/base/error.hpp"

namespace shoal::daemon {
namespace {

/// Infers the role of a record from a version that stored none.
TorrentRole infer_role(const TorrentRecord& record, const std::string& manifest_bytes) {
    if (record.first) return TorrentRole::kRelease;
    // `publish` added existing content with the channel as its label, and always wrote a chunk index.
    const bool published = !record.is_staged() && !record.may_replace() && !record.is_displaced() &&
                           record.downloaded == 0 && record.magnet.empty() && record.watched.empty() &&
                           record.file_choices.empty() && !record.settings.labels.empty() &&
                           !manifest_bytes.empty() &&
                           !manifest::chunk_index_of(manifest_bytes, record.name).empty();
    return published ? TorrentRole::kSource : TorrentRole::kDownload;
}

/// Continues a download of the first release, or deletes what is left of it if the content is complete by
/// now.
void upgrade_staging(Torrent& torrent, StateStore& store) {
    TorrentRecord& record = torrent.record;
    const client::LegacyStaging legacy(record.folder, record.hash);
    if (!legacy.exists()) return;
    if (record.is_staged()) {
        legacy.adopt([&] {
            record.have.clear();
            record.swarm_state.clear();
            store.save(record);
            store.flush();
        });
        log::info("unfinished download of an earlier release taken over",
                  {torrent.log_id(), torrent.log_name()});
    } else if (record.done_at != 0 && !record.is_unverified() &&
               client::is_there(torrent.destination.path())) {
        try {
            legacy.discard(record.name);
        } catch (const Error& failure) {
            // No reason to stop serving the complete content.
            log::warning("unfinished download of an earlier release cannot be deleted",
                         {torrent.log_id(), {"why", failure.what()}});
        }
    }
}

}  // namespace

void upgrade_legacy_torrent(Torrent& torrent, const std::string& manifest_bytes, StateStore& store) {
    if (std::exchange(torrent.record.role_missing, false)) {
        torrent.record.role = infer_role(torrent.record, manifest_bytes);
        store.save_soon(torrent.record);
    }
    upgrade_staging(torrent, store);
}

}  // namespace shoal::daemon
