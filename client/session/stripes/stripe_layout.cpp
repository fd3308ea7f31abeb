#include "client/session/stripes/stripe_layout.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <libtorrent/bencode.hpp>
#include <libtorrent/entry.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <libtorrent/torrent_info.hpp>
#include <libtorrent/torrent_status.hpp>
#include <string>

#include "client/session/wire/streamed.hpp"
#include "client/swarm/network_threads.hpp"
#include "common/text/hex.hpp"

namespace shoal::client {

int max_stripes(const lt::torrent_info& whole) {
    // A smaller stripe would be complete before its connections have paid for themselves.
    constexpr int kMinPieces = 8;
    constexpr std::int64_t kMinBytes = 4 << 20;
    if (whole.info_hashes().has_v2()) return 1;  // its hashes belong to files, which a stripe does not keep
    const std::int64_t count =
        std::min<std::int64_t>(whole.num_pieces() / kMinPieces, whole.total_size() / kMinBytes);
    return static_cast<int>(std::clamp<std::int64_t>(count, 1, kMaxNetworkThreads));
}

std::shared_ptr<lt::torrent_info> stripe_manifest(const lt::torrent_info& whole, const disk::Stripe& stripe) {
    std::string hashes;
    std::int64_t length = 0;
    for (int index = stripe.index; index < whole.num_pieces(); index += stripe.count) {
        hashes += whole.hash_for_piece(lt::piece_index_t(index)).to_string();
        length += whole.piece_size(lt::piece_index_t(index));
    }
    lt::entry manifest;
    lt::entry& info = manifest["info"];
    info["name"] =
        fmt::format("{}.{}.{}", hex(whole.info_hashes().v1.to_string()), stripe.index, stripe.count);
    info["length"] = length;
    info["piece length"] = whole.piece_length();
    info["pieces"] = std::move(hashes);
    if (whole.priv()) info["private"] = 1;
    if (is_streamed(whole)) info[kStreamedKey] = "";
    if (!whole.ssl_cert().empty()) info["ssl-cert"] = std::string(whole.ssl_cert());
    std::string bytes;
    lt::bencode(std::back_inserter(bytes), manifest);
    auto parsed = std::make_shared<lt::torrent_info>(lt::span<const char>(bytes), lt::from_span);
    // libtorrent compares a peer's certificate with this name. Changing it here keeps the info-hash.
    lt::file_storage files = parsed->files();
    files.set_name(whole.name());
    parsed->remap_files(files);
    return parsed;
}

void adopt_piece(const lt::torrent_handle& torrent, const disk::SharedContent& content,
                 const disk::Stripe& stripe, lt::piece_index_t piece) {
    if (!content.usable() || !content.verified(stripe.to_whole(piece)) || torrent.have_piece(piece)) return;
    // The disk skips the blocks of a verified piece, so this memory is never touched.
    const auto unread =
        std::make_unique_for_overwrite<char[]>(static_cast<std::size_t>(content.info().piece_length()));
    torrent.add_piece(piece, unread.get());
}

void adopt_all_pieces(const lt::torrent_handle& torrent, const disk::SharedContent& content,
                      const disk::Stripe& stripe) {
    const lt::torrent_status status = torrent.status(lt::torrent_handle::query_pieces);
    if (status.state != lt::torrent_status::downloading) return;
    for (const lt::piece_index_t piece : status.pieces.range())
        if (!status.pieces[piece]) adopt_piece(torrent, content, stripe, piece);
}

}  // namespace shoal::client
