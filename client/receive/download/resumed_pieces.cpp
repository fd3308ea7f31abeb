#include "client/receive/download/resumed_pieces.hpp"

#include <chrono>
#include <utility>

#include "client/content/existing_content.hpp"
#include "manifest/draft.hpp"

namespace shoal::client {
namespace {

/// Returns whether more than an eighth of the wanted bytes are staged, but useless without the real hashes.
bool is_worth_awaiting_hashes(const Destination& destination, const manifest::Manifest& manifest,
                              const std::optional<SavedDownload>& saved) {
    constexpr std::uint64_t kShares = 8;
    if (saved && saved->is_same_source) return false;
    const manifest::Manifest wanted = destination.wanted(manifest);
    const std::uint64_t undecided =
        saved ? std::uint64_t{saved->unknown_pieces} * manifest.piece_size
              : wanted.total_size - missing_space(wanted, destination.content_path());
    return undecided > wanted.total_size / kShares;
}

}  // namespace

std::optional<ResumedPieces> find_resumed_pieces(DownloadClaim& claim, Transfer& transfer) {
    Destination& destination = claim.destination();
    const DownloadContent& content = claim.content();
    const bool begun = is_there(destination.content_path());
    const bool has_data = begun || !destination.record().reuse.empty() || destination.reads_in_place();
    // The torrent of a magnet link cannot be given pieces.
    if (has_data || !transfer.is_joined()) transfer.leave();
    std::optional<SavedDownload> saved = begun ? load_download(destination, content, transfer) : std::nullopt;
    ResumedPieces resumed{saved ? saved->have : std::vector<bool>(content.manifest.piece_count)};
    if (content.lacks_hashes()) {
        if (begun && is_worth_awaiting_hashes(destination, content.manifest, saved)) return std::nullopt;
        for (std::size_t piece = 0; saved && piece < saved->have.size(); ++piece)
            if (saved->have[piece])
                content.late_hashes->accept(piece, manifest::piece_hash(saved->hashes, piece));
        resumed.needs_hashes = saved && saved->is_same_source && saved->unknown_pieces > 0;
        resumed.have = either(std::move(resumed.have), destination.pieces_in_place());
    } else if (saved && saved->is_complete) {
        resumed.swarm_state = std::move(saved->swarm_state);
    } else if (has_data) {
        OlderVersion older;
        if (saved) older.pieces = saved->have;
        resumed.have = transfer.start_from(destination.reuse_job(content.source.manifest, content.manifest,
                                                                 std::move(older))(claim.checking()));
    }
    return resumed;
}

}  // namespace shoal::client
