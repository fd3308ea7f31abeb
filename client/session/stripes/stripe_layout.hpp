#pragma once

#include <libtorrent/fwd.hpp>
#include <memory>

#include "client/session/disk/slot.hpp"

/// One libtorrent session has one network thread, which limits its rate. To use more threads, hosts divide a
/// large torrent into stripes: derived torrents, each of every Nth piece, that run in additional sessions on
/// the same files. docs/dev/fan-out.md describes the protocol.
namespace shoal::client {

/// Returns the most stripes that the torrent may be divided into; 1 for a torrent that stays whole.
int max_stripes(const lt::torrent_info& whole);

/// Returns the manifest of a stripe. Every host derives the same one. It is private and streamed if the
/// whole torrent is, and accepts the same certificates.
std::shared_ptr<lt::torrent_info> stripe_manifest(const lt::torrent_info& whole, const disk::Stripe& stripe);

/// Tells a torrent, or one of its stripes, that a piece is in the files. It is neither written nor hashed
/// again. For the torrent's own network thread. Does nothing unless `content` has verified the piece.
/// @param piece  as `torrent` counts
void adopt_piece(const lt::torrent_handle& torrent, const disk::SharedContent& content,
                 const disk::Stripe& stripe, lt::piece_index_t piece);

/// Adopts all verified pieces. libtorrent ignores adopt_piece() while it discards a corrupt copy of the
/// piece.
void adopt_all_pieces(const lt::torrent_handle& torrent, const disk::SharedContent& content,
                      const disk::Stripe& stripe);

}  // namespace shoal::client
