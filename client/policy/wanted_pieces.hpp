#pragma once

#include <cstdint>
#include <unordered_map>
#include <vector>

#include "client/policy/types.hpp"

namespace shoal::policy {

/// The pieces that a host lacks and asks nobody for. It follows what libtorrent asks, which decides that.
class WantedPieces {
  public:
    static constexpr std::uint32_t kBlock = 16 << 10;
    static constexpr int kCheckTicks = 3;

    /// Once the manifest is here; before that nothing is wanted. Again, it changes nothing.
    void begin(const Layout& layout) {
        if (!pieces_.empty()) return;
        layout_ = layout;
        pieces_.resize(layout.pieces);
        missing_ = layout.pieces;
    }
    [[nodiscard]] std::uint32_t count() const { return static_cast<std::uint32_t>(pieces_.size()); }
    /// Whether all of them are here.
    [[nodiscard]] bool complete() const { return missing_ == 0; }
    /// How many are.
    [[nodiscard]] std::uint32_t here() const { return count() - missing_; }
    [[nodiscard]] bool lacks(PieceIndex piece) const {
        return piece < pieces_.size() && !pieces_[piece].here;
    }
    [[nodiscard]] bool wants(PieceIndex piece) const { return lacks(piece) && pieces_[piece].asked == 0; }

    /// A block of it was asked for.
    void asked(PieceIndex piece);
    /// That block will not come from there.
    void refused(PieceIndex piece);
    /// @param start  of the block, bytes
    void received(PieceIndex piece, std::uint32_t start);
    /// The whole piece is here, and its hash is right.
    void verified(PieceIndex piece);
    /// It was not: all blocks are asked for again.
    void failed(PieceIndex piece);
    /// About once a second. libtorrent drops blocks without a word, such as those that it did not ask for. So
    /// a piece is wanted again whose blocks all came, and that is neither verified nor failed after
    /// kCheckTicks. @return whether there was one
    bool tick();

  private:
    struct Piece {
        std::uint32_t asked = 0;  ///< blocks on their way
        bool here = false;        ///< all blocks, verified or not
    };
    void set_here(PieceIndex piece, bool here);

    Layout layout_;
    std::vector<Piece> pieces_;
    std::uint32_t missing_ = 0;                                 ///< pieces that are not here
    std::unordered_map<PieceIndex, std::vector<bool>> blocks_;  ///< that came, of pieces under way
    std::unordered_map<PieceIndex, int> unchecked_;             ///< ticks since all blocks came
};

}  // namespace shoal::policy
