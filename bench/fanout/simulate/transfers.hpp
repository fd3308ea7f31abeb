#pragma once

#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "bench/fanout/simulate/swarm.hpp"
#include "bench/fanout/simulate/zones.hpp"

namespace shoal::simulate {

/// Moves pieces between hosts: one with a free slot serves a neighbour that wants something, its rarest piece
/// first.
///
/// What is approximated:
/// - A link's transfers share it equally and at once; TCP's start and its losses are not modelled. A
///   receiver's link passes on what it has time for since the transfer began, in the order of the last bytes.
/// - A piece comes from one peer, one piece at a time from each; a slot stays with its peer for as long as
///   that wants something, at most the unchoke interval. There is no tit-for-tat.
/// - Only slow and frozen suppliers are replaced, and only their pieces have an end game. Such a piece starts
/// again.
/// - HAVE and request wait in full queues. Hashing and disk are a delay before the HAVE, and have no limit.
class Transfers {
  public:
    using OriginSent = std::function<void(HostId origin, const Transfer& transfer)>;

    Transfers(Swarm& swarm, Zones& zones, OriginSent origin_sent)
        : swarm_(swarm), zones_(zones), origin_sent_(std::move(origin_sent)) {}

    void begin(HostId from, HostId to, std::uint32_t piece, Time slot_since);
    void import_piece(HostId from, HostId to, std::uint32_t piece);
    void fill_slots(HostId id);
    void pull(HostId id);
    void lost(HostId to, std::uint32_t piece, bool is_import = false);
    void schedule(HostId id);
    void uplink_ready(HostId id, Time at);
    void usable(HostId id, std::uint32_t piece);
    void sample_slots();
    /// Applies the timeouts of policy::Suppliers, and the end game.
    void replace_suppliers(HostId id);

  private:
    struct Need {
        HostId host;
        std::uint32_t has;  ///< pieces, those on their way to it too
    };

    /// Whether it serves whom it likes.
    [[nodiscard]] bool serves(HostId id) const;
    /// It downloads as much at once as it may, or its link is behind.
    [[nodiscard]] bool full(const Host& host) const;
    [[nodiscard]] bool is_declined(HostId from, HostId by) const;
    bool serve(HostId from, HostId to, Time slot_since);
    /// The neighbours that may want something, in the order in which they are served, while there are slots.
    template <typename Serve>
    void for_free_slots(HostId id, Serve serve_one);
    void offer_new(HostId id, std::uint32_t piece);
    void sent(HostId from, const Transfer& transfer);

    Swarm& swarm_;
    Zones& zones_;
    OriginSent origin_sent_;
    std::vector<Need> needs_;
    std::vector<bool> seen_outside_ = std::vector<bool>(swarm_.pieces);  ///< pieces that some leecher has
    std::uint32_t seen_count_ = 0;
};

}  // namespace shoal::simulate
