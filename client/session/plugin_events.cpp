#include "client/session/plugin_events.hpp"

#include <fmt/format.h>
#include <libtorrent/torrent_info.hpp>

#include <system_error>
#include <utility>

#include "client/session/wire/network_thread.hpp"
#include "client/session/wire/piece_index.hpp"
#include "client/swarm/piece_checksums.hpp"

namespace shoal::client {

namespace {

/// For the main network thread.
void check_reported_piece(disk::Disk& disk, const std::shared_ptr<DamageLog>& log,
                          const DamagedPiece& report) {
    const auto info = report.torrent.in_session() ? report.torrent.torrent_file() : nullptr;
    if (info == nullptr || !info->v1() || report.piece >= static_cast<std::uint32_t>(info->num_pieces()))
        return;
    const lt::piece_index_t piece = to_libtorrent(report.piece);
    if (!report.torrent.have_piece(piece)) return;
    const auto checksums = log->checksums(info->info_hashes()).all;
    disk.check_piece(report.torrent, piece,
                     checksums ? checksums->of(report.piece) : info->hash_for_piece(piece).to_string(),
                     [log, report](const std::string& path) {
                         if (!path.empty()) log->add({report.torrent, report.piece, {}, path});
                     });
}

}  // namespace

void take_plugin_events(Sessions& sessions, const SessionTorrents& torrents, std::vector<Event>& events) {
    const std::shared_ptr<DamageLog>& log = sessions.news().damage;
    const auto find = [&](DamagedPiece& damaged) {
        for (const StripeView& view : sessions.stripe_views()) view.to_whole(damaged.torrent, damaged.piece);
        return torrents.id_of(damaged.torrent);
    };
    if (auto report = log->take_report(std::chrono::steady_clock::now()); report && find(*report))
        on_network_thread(sessions.main(), [&] { check_reported_piece(sessions.main_disk(), log, *report); });
    for (DamagedPiece& damaged : log->take()) {
        const auto id = find(damaged);
        if (!id) continue;
        if (damaged.path.empty())
            events.emplace_back(PieceRejected{*id, damaged.piece, std::move(damaged.senders)});
        else
            events.emplace_back(TorrentFailed{.torrent = *id,
                                              .path = damaged.path,
                                              .why = fmt::format("is damaged in piece {}", damaged.piece),
                                              .content_changed = true,
                                              .damaged_piece = damaged.piece});
    }
    for (ItemBoard::Heard& heard : sessions.news().items->take())
        events.emplace_back(ItemReceived{std::move(heard.item), heard.from});
}

std::vector<Event> take_lost_writes(Sessions& sessions, const SessionTorrents& torrents) {
    std::vector<Event> events;
    for (const disk::Disk::LostWrite& lost : sessions.take_lost_writes()) {
        if (const auto id = torrents.id_of(sessions.main().find_torrent(lost.info_hash)))
            events.emplace_back(TorrentFailed{.torrent = *id,
                                              .path = lost.path,
                                              .error_number = lost.error_number,
                                              .why = std::generic_category().message(lost.error_number),
                                              .writes_lost = true});
    }
    return events;
}

}  // namespace shoal::client
