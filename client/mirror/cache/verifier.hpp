#pragma once

#include <string_view>
#include <vector>

#include "client/mirror/cache/sent_prefixes.hpp"

namespace shoal::mirror {

/// Computes the digest of one copy of a blob, and keeps SentPrefixes up to date with it.
class Verifier {
  public:
    Verifier(BlobId blob, SentPrefixes& sent);

    /// Takes the next bytes. They may be sent to a client afterwards.
    void update(std::string_view bytes);
    [[nodiscard]] std::uint64_t position() const { return position_; }
    /// After the last byte: returns whether the digest matches. If so, it also decides the prefixes that were
    /// sent from earlier copies.
    bool finish();

  private:
    void hash(std::string_view bytes);
    [[nodiscard]] Prefix prefix() const;

    BlobId blob_;
    SentPrefixes& sent_;
    sources::FileDigester digester_;
    std::uint64_t position_ = 0;
    Prefix recorded_;
    std::set<Prefix> earlier_;                       ///< those that end after the position
    std::vector<std::pair<Prefix, bool>> compared_;  ///< with whether this copy has the same bytes
};

}  // namespace shoal::mirror
