#include "client/session/plugin_events.hpp"

#include <system_error>
#include <utility>

namespace shoal::client {

void take_plugin_events(const Sessions& sessions, const SessionTorrents& torrents,
                        std::vector<Event>& events) {
    for (DamagedPiece& damaged : sessions.news().damage->take()) {
        for (const StripeView& view : sessions.stripe_views()) view.to_whole(damaged.torrent, damaged.piece);
        const auto id = torrents.id_of(damaged.torrent);
        if (!id) continue;
        PieceRejected event{*id, damaged.piece, {}};
        for (auto& sender : damaged.senders)
            event.senders.push_back({sender.peer, std::move(sender.client), sender.banned});
        events.emplace_back(std::move(event));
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
