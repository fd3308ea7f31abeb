#include "client/policy/wanted_pieces.hpp"

#include <algorithm>
#include <utility>

namespace shoal::policy {

void WantedPieces::asked(PieceIndex piece) {
    if (piece < pieces_.size()) ++pieces_[piece].asked;
}

void WantedPieces::refused(PieceIndex piece) {
    if (piece < pieces_.size() && pieces_[piece].asked > 0) --pieces_[piece].asked;
}

void WantedPieces::received(PieceIndex piece, std::uint32_t start) {
    if (piece >= pieces_.size() || pieces_[piece].here) return;
    std::vector<bool>& blocks = blocks_[piece];
    if (blocks.empty()) blocks.resize((layout_.size_of(piece) + kBlock - 1) / kBlock);
    const std::size_t block = start / kBlock;
    if (block < blocks.size()) blocks[block] = true;
    // Blocks mostly arrive in order, so the search ends at its first step.
    if (!std::all_of(blocks.rbegin(), blocks.rend(), [](bool came) { return came; })) return;
    set_here(piece, true);
    unchecked_[piece] = 0;
}

bool WantedPieces::tick() {
    std::vector<PieceIndex> overdue;
    for (auto& [piece, ticks] : unchecked_) {
        if (++ticks >= kCheckTicks) overdue.push_back(piece);
    }
    for (const PieceIndex piece : overdue) set_here(piece, false);
    return !overdue.empty();
}

void WantedPieces::set_here(PieceIndex piece, bool here) {
    if (std::exchange(pieces_[piece].here, here) != here) missing_ += here ? -1U : 1U;
    blocks_.erase(piece);
    unchecked_.erase(piece);
}

void WantedPieces::verified(PieceIndex piece) {
    if (piece < pieces_.size()) set_here(piece, true);
}

void WantedPieces::failed(PieceIndex piece) {
    if (piece < pieces_.size()) set_here(piece, false);
}

}  // namespace shoal::policy
