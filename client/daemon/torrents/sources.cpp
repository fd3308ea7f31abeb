#include "client/daemon/torrents/sources.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "client/content/existing_content.hpp"

namespace shoal::daemon {

void require_servable(const AddRequest& request, const manifest::Manifest& manifest,
                      const std::string& folder) {
    if (request.replace || request.keep_old || !request.reuse.empty())
        throw Error(ExitCode::kUsage, "source", "cannot be combined with replace, keep-old or reuse");
    const std::filesystem::path path = std::filesystem::path(folder) / manifest.name;
    if (const std::string differs = client::tree_difference(manifest, path, manifest::Match::kBytes);
        !differs.empty())
        throw Error(ExitCode::kFileSystem, path.string(), "cannot be served: " + differs);
}

bool already_serves(Torrent& torrent, const std::string& folder) {
    const bool suits = torrent.record.role == TorrentRole::kRelease ||
                       (torrent.is_source() && torrent.record.folder == folder);
    return suits && torrent.complete() && torrent.owns_place() && torrent.trouble != TroubleKind::kLocal &&
           torrent.watch && torrent.watch->changed(torrent.watch->files()).empty();
}

TorrentRole infer_role(const TorrentRecord& record, const std::string& manifest_bytes) {
    if (record.first) return TorrentRole::kRelease;
    // `publish` added existing content with the channel as its label, and always wrote a chunk index.
    const bool published = !record.staged && !record.replaces && !record.displaced &&
                           record.downloaded == 0 && record.magnet.empty() && record.watched.empty() &&
                           record.file_choices.empty() && !record.settings.labels.empty() &&
                           !manifest_bytes.empty() &&
                           !manifest::chunk_index_of(manifest_bytes, record.name).empty();
    return published ? TorrentRole::kSource : TorrentRole::kDownload;
}

std::string source_changed(const Torrent& torrent, const std::string& difference) {
    return fmt::format(
        "the published source {} has changed{}{}. Restore it and resume the torrent, or publish "
        "a copy of the same content",
        torrent.place().string(), difference.empty() ? "" : ": ", difference);
}

Error source_is_read_only(const Torrent& source) {
    return {
        ExitCode::kFailed, source.place().string(),
        fmt::format("is the published source of torrent {}, which the daemon only reads", source.number()),
        fmt::format("remove torrent {} first, or choose another directory", source.number())};
}

}  // namespace shoal::daemon
