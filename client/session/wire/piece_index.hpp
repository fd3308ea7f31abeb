#pragma once

#include <libtorrent/units.hpp>

#include "client/policy/types.hpp"

namespace shoal::client {

inline policy::PieceIndex from_libtorrent(libtorrent::piece_index_t piece) {
    return static_cast<policy::PieceIndex>(static_cast<int>(piece));
}

inline libtorrent::piece_index_t to_libtorrent(policy::PieceIndex piece) {
    return libtorrent::piece_index_t(static_cast<int>(piece));
}

}  // namespace shoal::client
